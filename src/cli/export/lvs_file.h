/* Reads a file of keepalived or ldirectord. */
#pragma once
#include "base/err.h"

#define LVS_BYTES_MAX (64u << 20) /* of a configuration, with all that it includes */

/* The whole file, without a byte order mark. It is an error if that is no text, or too large. ret: owned: free() */
MUST_CHECK int lvs_file_read(const char *path, char **ret, struct err *err);
