/* This layer cannot use options/, so it has the names again. test/golden/run compares them to `sluice run --help`. */
#include "decode/object/daemon_option.h"

#include "base/text.h"
#include "decode/object/typed.h"

#include <string.h>

static const char names[] =
	"manifests kubeconfig master api-server-direct api-server-service kube-api-content-type mass-removal-brake run-dir "
	"hostname-override serve ipvs-scheduler ipvs-device bind-mode bind-load-balancers service-cidr ipvs-exclude-cidrs "
	"ipvs-sync-period ipvs-strict-arp cluster-cidr detect-local-mode pod-bridge-interface pod-interface-name-prefix "
	"masquerade-all iptables-masquerade-bit nodeport-addresses service-node-port-range allowed-external-ips "
	"feature-gates skip-addresses shared-filter ipvs-tcp-timeout ipvs-tcpfin-timeout ipvs-udp-timeout "
	"connection-tracking connection-sync directors learning-time conntrack-max-per-core conntrack-min "
	"conntrack-tcp-timeout-established conntrack-tcp-timeout-close-wait conntrack-tcp-be-liberal conntrack-udp-timeout "
	"conntrack-udp-timeout-stream drain-protocols drain-limit service-drain-limit dead-drain-limit drain-sessions "
	"address-linger second-try notify-clients health-checks if-all-fail init-only healthz-bind-address "
	"metrics-bind-address healthz-port metrics-port hook-port bind-address-hard-fail oom-score-adj metrics-per-service "
	"logging-format config prefer-flags proxy-mode";

char *daemon_option_complaint(const char *word)
{
	word += strspn(word, "-");
	if (!*word || !typed_is(word, names))
		return NULL;
	return xfmt(
		"is an option of the daemon, for all Services: give --%s to `sluice run` (with systemd, in /etc/default/sluice)",
		word);
}
