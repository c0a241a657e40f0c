/* The backends that `drain`, `undrain` and `wait` name. */
#pragma once
#include "core/drain/backend_state.h"
#include "core/drain/operator_drain.h"

/* Each of args is "ADDR[:PORT]", and service is NULL or "[NAMESPACE/]NAME". If they are wrong, prints why and returns false. */
bool backends_take(const char *command, const char *run_dir, const char *const *args, size_t n, const char *service,
		   struct backend_list *ret);
/* An HTTP path with these backends as its query. owned: free() */
char *backends_path(const char *path, const struct backend *backends, size_t n);
/* The same to ask for the state of one. CONDITION_DRAINED lets the daemon spend more on the proof. */
char *backend_state_path(const struct backend *backend, enum condition until);
