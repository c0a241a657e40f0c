/* The defaults of health checks, which differ between a director and a cluster. Pure. */
#pragma once
#include "core/model/node_facts.h"
#include "core/model/service.h"

/* Do its new backends have to pass a check before they get connections? */
bool checks_come_first(const struct service *service, const struct node_facts *facts);
