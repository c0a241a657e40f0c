/* Decides when the model's news are passed on: a lone change at once, the changes of a burst together. */
#pragma once
#include "core/model/model.h"

#include <uv.h>

struct burst {
	const struct model *model;
	bool (*pass_on)(void *ctx); /* calls model_update(), and returns its result */
	void *ctx;

	uv_timer_t over;
	uv_idle_t lone;
	struct mono lone_from;      /* an earlier change is part of a burst */
};

void burst_start(struct burst *burst, uv_loop_t *loop); /* after the first members were set */
/* There is something to pass on. Never calls back before it returns. hurry false: not even a lone change is urgent. */
void burst_add(struct burst *burst, bool hurry);
bool burst_is_pending(const struct burst *burst);
void burst_stop(struct burst *burst); /* closes its handles */
