/* Asks kube-proxy at its own ports whether it works. That also finds one inside another program (K3s). Each call blocks. */
#pragma once
#include "kernel/sockets.h"

enum proxy_health {
	PROXY_ABSENT,
	PROXY_FAILS, /* it has a port, but is starting, stuck or unhealthy */
	PROXY_WORKS,
};

struct proxy_probe {
	uint16_t health_port, metrics_port; /* tried before kube-proxy's defaults; 0: none */
	struct tcp_listener found;          /* unless PROXY_ABSENT */
	const char *failure;                /* with PROXY_FAILS; static */
	uint64_t synced;                    /* the inode of the metrics socket that has reported a sync */
};

enum proxy_health proxy_probe_ask(struct proxy_probe *probe);
/* Sleeps, but returns early at a signal, or when the kube-proxy that was found ends. */
void proxy_probe_wait(const struct proxy_probe *probe, int limit_ms);
