/* The answer of COMEBACK_PATH. */
#pragma once
#include "base/text.h"
#include "core/status/comeback.h"

void comeback_text(const struct comeback *comeback, struct text *ret);
