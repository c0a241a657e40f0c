/* Finds the operator's own conn_tab_bits. */
#pragma once
#include <stdbool.h>

/* On the kernel's command line, or in a file of modprobe that this process can see. TABLE_SIZE_FILE does not count, and neither
 * does the file `but`. */
bool table_setting_exists(const char *but);
