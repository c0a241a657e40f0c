/* Reads a variable as systemd does for a unit with EnvironmentFile= and $VARIABLE in ExecStart= (systemd.exec(5)). Pure. */
#pragma once
#include "base/arena.h"
#include "base/err.h"

struct words {
	VEC(char *) list; /* the words are in the arena. Free list.v */
};

/* Appends the words of the variable's last value; none if text does not set it.
 * -EINVAL: versions of systemd read it differently. ret then has the words of the newest. */
MUST_CHECK int environment_words(const char *text, const char *variable, struct arena *arena, struct words *ret, struct err *err);
