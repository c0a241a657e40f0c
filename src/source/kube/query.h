/* Writes the next request of a kube_follow. */
#pragma once
#include "source/kube/list_watch.h"

/* Path and query. owned: free() */
char *kube_query(const struct kube_follow *f);
