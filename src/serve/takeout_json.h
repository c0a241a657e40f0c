/* The answers of COMEBACK_PATH and SERVERS_PATH. */
#pragma once
#include "base/text.h"
#include "core/status/comeback.h"
#include "core/status/server_list.h"

void comeback_text(const struct comeback *comeback, struct text *ret);
void server_list_text(const struct server_list *list, struct text *ret);
