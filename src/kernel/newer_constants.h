/* What the headers of Linux 5.10 lack. sluice is built with those, and finds out at run time what the kernel has. */
#pragma once
/* First, because newer versions of these have enumerators of the same names. */
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink_conntrack.h>

#define CTA_STATUS_MASK 26
#define NFT_TABLE_F_OWNER 0x2
