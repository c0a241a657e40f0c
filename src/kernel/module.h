/* Which parts the kernel has. Reads files only: netlink requests would load modules. */
#pragma once
#include "core/doctor/host_info.h"

/* Is it loaded or built in? symbol: one of its functions, by which to find a built-in part without parameters. */
bool module_present(const char *name, const char *symbol);

/* The same for parts that are always modules, and cheaper. */
bool module_loaded(const char *name);

/* Its number of references; -1: it is not loaded, or built in. fd: 0 at first; keeps the file open for the
 * next call, and the caller closes it. */
int64_t module_refcount(const char *name, int *fd);
/* How many of them are by other modules: two for each module whose name begins with twice, one for each
 * other. Leaves out modules that are being loaded or unloaded. */
int64_t module_refs_by_modules(const char *name, const char *twice);
/* The sum of the reference counts of the modules that use this one. -1: unknown. */
int64_t module_refs_to_users(const char *name);

/* The same in more detail. root: "" for this machine, or another tree. release: of the kernel. */
enum module_state module_find(const char *root, const char *release, const char *name, const char *symbol);
bool module_loads_on_demand(const char *root); /* false if kernel.modprobe is empty, as on Talos */
