/* A cluster's pods have passed the kubelet's checks. A director's servers have only sluice's. */
#include "core/wanted/check_defaults.h"

bool checks_come_first(const struct service *service, const struct node_facts *facts)
{
	if (facts->from_files)
		return service->check_first != CHECK_FIRST_OFF && (service->check.kind != CHECK_NONE || service->checks_suspended);
	return service->check_first == CHECK_FIRST_ON && service->check.kind != CHECK_NONE && !service->checks_suspended;
}
