/* Raw sockets, and a packet socket with a filter. Knows nothing of connections. */
#include "kernel/segment/raw.h"

#include "base/sockaddr.h"

#include <assert.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <string.h>
#include <sys/socket.h>

/* A segment to a neighbour that does not answer ARP counts against the buffer for three seconds. */
#define SEND_BUFFER (8 << 20)
#define TAP_BUFFER (1 << 20)
#define ROUTE_ONLY 0x10 /* MSG_PROBE, which libc does not name */
#define FLAGS (SOCK_NONBLOCK | SOCK_CLOEXEC)

static int open_sender(int family)
{
	const int fd = socket(family, SOCK_RAW | FLAGS, IPPROTO_RAW), size = SEND_BUFFER;

	if (fd >= 0)
		(void)setsockopt(fd, SOL_SOCKET, SO_SNDBUFFORCE, &size, sizeof(size));
	if (fd >= 0 && family == AF_INET6)
		(void)setsockopt(fd, IPPROTO_IPV6, IPV6_FREEBIND, &(int){ 1 }, sizeof(int));
	return fd;
}

int raw_open(struct raw *raw, struct err *err)
{
	*raw = (struct raw){ .v4 = open_sender(AF_INET), .v6 = -1, .tap = -1 };
	if (raw->v4 < 0)
		return err_set(err, -errno, "open a raw socket: %m; it needs CAP_NET_RAW");
	raw->v6 = open_sender(AF_INET6);
	return 0;
}

void raw_close(struct raw *raw)
{
	close_p(&raw->v4);
	close_p(&raw->v6);
	close_p(&raw->tap);
	*raw = (struct raw){ -1, -1, -1 };
}

/* Routing ignores the source in the header, so `ip rule from` needs it as ancillary data too. */
static ssize_t transmit(const struct raw *raw, const struct ip *from, const struct ip *to, struct iovec packet, int flags)
{
	const bool v4 = to->family == AF_INET;
	union sockaddr_ip address;
	_Alignas(struct cmsghdr) uint8_t control[CMSG_SPACE(sizeof(struct in6_pktinfo))] = { 0 };
	const struct msghdr msg = {
		.msg_name = &address,
		.msg_namelen = sockaddr_make(to, 0, &address),
		.msg_iov = &packet,
		.msg_iovlen = 1,
		.msg_control = control,
		.msg_controllen = CMSG_LEN(v4 ? sizeof(struct in_pktinfo) : sizeof(struct in6_pktinfo)),
	};
	struct cmsghdr *source = CMSG_FIRSTHDR(&msg);

	*source = (struct cmsghdr){ msg.msg_controllen, v4 ? IPPROTO_IP : IPPROTO_IPV6, v4 ? IP_PKTINFO : IPV6_PKTINFO };
	memcpy(CMSG_DATA(source) + (v4 ? offsetof(struct in_pktinfo, ipi_spec_dst) : 0), from->bytes, ip_size(from));
	return sendmsg(v4 ? raw->v4 : raw->v6, &msg, flags);
}

static ssize_t transmit_segment(const struct raw *raw, const struct segment *segment, int flags)
{
	uint8_t packet[SEGMENT_MAX];
	const size_t size = segment_write(segment, packet);

	return transmit(raw, &segment->src, &segment->dst, (struct iovec){ packet, size }, flags);
}

bool raw_send(const struct raw *raw, const struct segment *segment)
{
	return transmit_segment(raw, segment, 0) > 0;
}

bool raw_is_blackholed(const struct raw *raw, const struct segment *segment)
{
	return transmit_segment(raw, segment, ROUTE_ONLY) < 0 && errno == EINVAL;
}

bool raw_send_packet(const struct raw *raw, const struct ip *from, const struct ip *to, struct iovec packet)
{
	return transmit(raw, from, to, packet, 0) > 0;
}

bool raw_has_route(const struct raw *raw, const struct ip *from, const struct ip *to)
{
	return transmit_segment(raw, &(struct segment){ .src = *from, .dst = *to }, ROUTE_ONLY) >= 0;
}

/* Offsets count from the IP header. */
static const struct sock_filter tcp_port[] = {
	BPF_STMT(BPF_LD | BPF_H | BPF_ABS, (uint32_t)(SKF_AD_OFF + SKF_AD_PROTOCOL)),
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETH_P_IP, 0, 3),
	BPF_STMT(BPF_LDX | BPF_B | BPF_MSH, 0),
	BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 9),
	BPF_STMT(BPF_JMP | BPF_JA, 3),
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETH_P_IPV6, 0, 3),
	BPF_STMT(BPF_LDX | BPF_IMM, 40),
	BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 6),
	BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, IPPROTO_TCP, 1, 0),
	BPF_STMT(BPF_RET | BPF_K, 0),
	BPF_STMT(BPF_LD | BPF_H | BPF_IND, 0),
};

static bool set_filter(int fd, const uint16_t *ports, size_t n)
{
	struct sock_filter code[ARRAY_SIZE(tcp_port) + RAW_PORTS_MAX + 2];
	struct sock_fprog program = { ARRAY_SIZE(tcp_port), code };

	memcpy(code, tcp_port, sizeof(tcp_port));
	for (size_t i = 0; i < n; i++)
		code[program.len++] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ports[i], (uint8_t)(n - i), 0);
	code[program.len++] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, 0);
	code[program.len++] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SEGMENT_MAX);
	return setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof(program)) == 0;
}

void raw_listen(struct raw *raw, const uint16_t *ports, size_t n)
{
	const struct sockaddr_ll all = { .sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_ALL) };
	const bool opens = ports && raw->tap < 0;

	assert(n <= RAW_PORTS_MAX);
	if (opens)
		raw->tap = socket(AF_PACKET, SOCK_DGRAM | FLAGS, 0); /* it gets nothing until it has its filter and is bound */
	if (raw->tap < 0)
		return;
	if (opens)
		(void)setsockopt(raw->tap, SOL_SOCKET, SO_RCVBUFFORCE, &(int){ TAP_BUFFER }, sizeof(int));
	while (n && recv(raw->tap, NULL, 0, 0) >= 0)
		;
	if (!ports || !set_filter(raw->tap, ports, n) ||
	    (opens && bind(raw->tap, (const struct sockaddr *)&all, sizeof(all)) < 0))
		(void)close(TAKE_FD(raw->tap));
}

bool raw_receive(const struct raw *raw, struct segment *ret)
{
	uint8_t packet[SEGMENT_MAX];
	const ssize_t n = raw->tap < 0 ? -1 : recv(raw->tap, packet, sizeof(packet), 0);

	if (n >= 0 && !segment_read(packet, (size_t)n, ret))
		*ret = (struct segment){ 0 };
	return n >= 0;
}
