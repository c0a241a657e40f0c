/* Calculates with the timeouts of conntrack and IPVS. Knows no netlink. */
#include "kernel/conntrack/idle_time.h"

#include "base/file.h"
#include "kernel/ipvs/ipvs.h"

static uint32_t read_seconds(const char *dir, const char *name, uint32_t standard)
{
	char text[16], *end;
	unsigned long seconds;

	(void)file_read(text, sizeof(text), "%s/nf_conntrack_tcp_timeout_%s", dir, name);
	seconds = strtoul(text, &end, 10);
	return end > text ? (uint32_t)seconds : standard;
}

void idle_times_read(const char *dir, const struct ipvs_timeouts *ipvs, struct idle_times *ret)
{
	*ret = (struct idle_times){
		.given_s = {
			[FLOW_ESTABLISHED] = read_seconds(dir, "established", 432000),
			[FLOW_FIN_WAIT] = read_seconds(dir, "fin_wait", 120),
			[FLOW_CLOSE_WAIT] = read_seconds(dir, "close_wait", 60),
			[FLOW_TIME_WAIT] = read_seconds(dir, "time_wait", 120),
		},
		.unacked_s = read_seconds(dir, "unacknowledged", 300),
		.repeated_s = read_seconds(dir, "max_retrans", 300),
		.ipvs_s = ipvs->tcp_s,
		.ipvs_fin_s = ipvs->tcp_fin_s,
	};
}

static uint32_t less(uint32_t a, uint32_t b)
{
	return a > b ? a - b : 0;
}

static uint32_t at_most(uint32_t a, uint32_t b)
{
	return a < b ? a : b;
}

void idle_time(const struct idle_times *clocks, struct flow *flow)
{
	uint32_t given_s = flow->state < FLOW_STATES ? clocks->given_s[flow->state] : 0, life_s = clocks->ipvs_s;

	if (!given_s)
		return; /* closing, reset, or not open yet: both timeouts are the same */
	if (flow->state == FLOW_TIME_WAIT) { /* in doubt, the shorter time */
		flow->idle_s = less(at_most(given_s, clocks->repeated_s), flow->left_s);
		return;
	}
	if (flow->state != FLOW_ESTABLISHED)
		life_s = flow->client_ended ? IPVS_CLOSE_WAIT_S : clocks->ipvs_fin_s;
	if (flow->unanswered || flow->unheard) {
		given_s = at_most(given_s, clocks->unacked_s);
	} else if (flow->left_s <= clocks->repeated_s &&
		   less(given_s, clocks->repeated_s) > at_most(life_s, IPVS_DEFAULT_IDLE_S)) {
		/* Few connections are idle until the last minutes of the longer timeout, so the shorter one
		 * applies. That does not prove a dead server: the same packet was sent several times, like a
		 * keepalive without an answer, or one side has paused (its window is 0). */
		given_s = clocks->repeated_s;
	}
	flow->stalled = flow->state == FLOW_ESTABLISHED && !flow->picked_up &&
			less(clocks->given_s[FLOW_ESTABLISHED], given_s) > IPVS_DEFAULT_IDLE_S;
	flow->idle_s = less(given_s, flow->left_s);
	flow->left_s = less(life_s, flow->idle_s);
}
