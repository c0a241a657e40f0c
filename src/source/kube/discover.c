/* Chooses between a kubeconfig, a URL and what a pod is given. */
#include "source/kube/discover.h"

#include "base/text.h"
#include "source/kube/kubeconfig.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

/* The kubelet sets both variables to the cluster IP. If the pod sets KUBERNETES_SERVICE_HOST to
 * another address, they differ. */
const char *kube_access_pod_service(void)
{
	const char *host = getenv("KUBERNETES_SERVICE_HOST"), *service = getenv("KUBERNETES_PORT"); /* "tcp://10.96.0.1:443" */
	CLEANUP(free_p) char *begin = xfmt(host && strchr(host, ':') ? "tcp://[%s]:" : "tcp://%s:", host ? host : "");

	return host && *host && service && strncmp(service, begin, strlen(begin)) == 0 ? host : NULL;
}

/* Takes access. If r is 0, reads the files that it names and moves it to ret_access. */
static int finish(int r, struct kube_access *access, struct kube_access *ret_access, struct err *err)
{
	if (r == 0)
		r = kube_access_refresh(access, err);
	if (r == 0)
		*ret_access = *access;
	else
		kube_access_fini(access);
	return r;
}

int kube_access_in_cluster(const char *folder, const char *master, struct kube_access *ret_access, struct err *err)
{
	const char *host = getenv("KUBERNETES_SERVICE_HOST"), *port = getenv("KUBERNETES_SERVICE_PORT");
	struct kube_access access = { 0 };
	int r;

	if (!master && (!host || !*host || !port || !*port))
		return err_set(err, -ENOENT, "no kubeconfig is given, and this is not a pod: KUBERNETES_SERVICE_HOST and "
			       "KUBERNETES_SERVICE_PORT are not set");
	r = master ? kube_server_parse(master, &access.server, err) : 0;
	if (!master)
		access.server = xfmt(strchr(host, ':') ? "https://[%s]:%s" : "https://%s:%s", host, port);
	access.token.path = xfmt("%s/token", folder);
	access.ca.path = xfmt("%s/ca.crt", folder);
	return finish(r, &access, ret_access, err);
}

int kube_access_find(const char *kubeconfig, const char *master, struct kube_access *ret_access, struct err *err)
{
	const bool has_account = access(KUBE_POD_FOLDER "/token", R_OK) == 0;
	struct kube_access found = { 0 };
	int r = 0;

	if (!master || !*master)
		master = NULL;
	if (kubeconfig && *kubeconfig)
		r = kubeconfig_read(kubeconfig, master, &found, err);
	else if (!master || (has_account && strncmp(master, "http://", 7) != 0)) /* http would show the token to the network */
		return kube_access_in_cluster(KUBE_POD_FOLDER, master, ret_access, err);
	else
		r = kube_server_parse(master, &found.server, err);
	return finish(r, &found, ret_access, err);
}
