/* Finds the API server and the credentials for it. */
#pragma once
#include "source/kube/access.h"

#define KUBE_POD_FOLDER "/var/run/secrets/kubernetes.io/serviceaccount"

/* kubeconfig: a file; master: the URL of a server, which overrides the one in the file. Both may be
 * NULL or "". Without a kubeconfig it uses the pod's ServiceAccount, and without master also the
 * API server that the pod is given. */
MUST_CHECK int kube_access_find(const char *kubeconfig, const char *master, struct kube_access *ret_access, struct err *err);

/* The access of a pod, from two environment variables and the files in folder. master: overrides
 * the variables; NULL: does not. */
MUST_CHECK int kube_access_in_cluster(const char *folder, const char *master, struct kube_access *ret_access, struct err *err);

/* The API server's address that a pod is given, if that is the cluster IP of a Service; else NULL. */
const char *kube_access_pod_service(void);
