/* What this machine's nft command can handle. sluice does not run it, but operators save their firewall with it. */
#pragma once
#include <stdbool.h>

/* An nft that does not know the table flag `persist` prints an empty `flags` line, and then cannot load its own output.
 * False if no nft is visible, as in a container. */
bool nft_tool_misprints_persist(void);
