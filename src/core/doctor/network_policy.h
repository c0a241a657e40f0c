/* Network plugins that enforce NetworkPolicy, and where IPVS gets in their way. */
#pragma once
#include "core/doctor/doctor.h"

enum policy_plugin { PLUGIN_NONE, PLUGIN_CALICO, PLUGIN_KUBE_ROUTER };
enum policy_plugin policy_plugin_find(const struct foreign *foreign); /* by its chains */
const char *policy_plugin_name(enum policy_plugin plugin);
/* Calico writes them some seconds after kube-ipvs0 has appeared. Until then it judges connections through IPVS wrongly. */
bool calico_lacks_ipvs_rules(const struct foreign *foreign);

/* Where a plugin's verdict differs from that with kube-proxy's iptables mode. The words are keys in JSON. */
#define POLICY_GAP_KINDS(X)                                                                          \
	X(POLICY_GAP_HOST_BACKEND, "hostBackend") /* a backend has an address of this node */        \
	X(POLICY_GAP_OWN_ADDRESS, "ownAddress")   /* the service address is on one of its devices */ \
	X(POLICY_GAP_OTHER_NODE, "otherNode")     /* it is another node's, with the policy Local */
enum policy_gap { POLICY_GAP_KINDS(AS_ID) POLICY_GAP_COUNT };
const char *policy_gap_word(enum policy_gap gap);

struct policy_gaps {
	const char *services[POLICY_GAP_COUNT]; /* "default/a, default/b"; borrowed. NULL: none */
};
/* One warning for each gap that has Services and concerns the plugin. */
void doctor_judge_policy_gaps(enum policy_plugin plugin, const struct policy_gaps *gaps, struct findings *ret);
/* While sluice serves: is Calico in its IPVS mode? */
void doctor_judge_calico(const struct host_info *host_info, struct findings *ret);
/* Before that: what the end of kube-proxy changes for the plugin. */
void doctor_judge_policy_switch(const struct foreign *foreign, struct findings *ret);
