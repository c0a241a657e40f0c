/* The tables of kube-proxy's nftables mode. */
#pragma once
#include "base/err.h"

/* Deletes the one of AF_INET or AF_INET6. 1: it did; 0: there is none. */
MUST_CHECK int proxy_table_remove(uint8_t family, struct err *err);
