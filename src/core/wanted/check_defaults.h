/* The defaults of health checks, which differ between a director and a cluster. Pure. */
#pragma once
#include "core/model/node_facts.h"
#include "core/model/service.h"

/* Do its new backends have to pass a check before they get connections? */
bool checks_come_first(const struct service *service, const struct node_facts *facts);
/* The check of a director's Service that names none, and where no second try takes clients from a dead server. False: it gets
 * none. This check is half open, counts only for a server that has passed it once, and never cuts or refuses a connection. */
bool check_implied(const struct service *service, const struct node_facts *facts, struct check *ret);
