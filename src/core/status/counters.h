/* Counters and histograms since the start, for the metrics. Pure. */
#pragma once
#include "core/plan/op.h"
#include "core/status/view.h"

#define SCALE_MAX 80
/* The upper ends of a histogram's buckets, in seconds. One more bucket takes everything above. */
struct scale {
	size_t n;
	double ends[SCALE_MAX];
};
struct histogram {
	uint64_t n[SCALE_MAX + 1]; /* per bucket, not cumulative */
	double sum;
};
const struct scale *scale_pass(void);        /* 1 ms … 16 s, doubled each time; also for calls to the kernel */
const struct scale *scale_programming(void); /* 0.25 s … 5 min */
const struct scale *scale_request(void);     /* 5 ms … a minute */
const struct scale *scale_drain(void);       /* 0.1 s … a day */

void histogram_add(struct histogram *histogram, const struct scale *scale, double seconds);

enum op_end { OP_DONE, OP_FAILED, OP_ENDS };

struct counters {
	uint64_t passes, drift_repairs;
	uint64_t ops[OP_UNGUARD + 1][OP_ENDS];    /* by enum op_kind */
	uint64_t read_failures;                   /* reads of the kernel that failed */
	struct histogram pass;                    /* from the first change until the kernel has everything */
	struct histogram kernel;                  /* one call that changes the kernel */
	struct histogram programming;             /* from slice.triggered until the kernel has the change */
	uint64_t service_changes, slice_changes;  /* reported by the sources … */
	uint64_t services_done, slices_done;      /* … and done in the kernel */
	struct histogram drains[OUTCOMES];        /* how long drains took */
	uint64_t cut;                             /* connections that were cut by the end of a drain */
	uint64_t notified;                        /* clients that were told so */
	uint64_t vanished;                        /* connections that were ended, because an end had vanished */
	struct mono heard_at, done_at;            /* the last reported change; when everything was done last; MONO_NEVER */
};

/* Requests to the API server, with and without an answer. */
#define REQUEST_CODES 24
struct requests {
	const char *host;      /* "10.0.0.1:6443"; borrowed */
	struct {
		int code;      /* HTTP status; 0: no answer */
		bool post;
		uint64_t n;
	} by_code[REQUEST_CODES];
	size_t n_codes;
	struct histogram until_answer[2]; /* GET, POST: until the response begins */
};
void requests_add(struct requests *requests, int code, bool post, double seconds);

/* The kernel's own totals over all virtual servers (/proc/net/ip_vs_stats). */
struct ipvs_totals {
	bool known;
	bool frozen; /* sysctl net.ipv4.vs.run_estimation is 0, so the kernel does not update them */
	uint64_t connections, packets[2], bytes[2]; /* in, out */
};

uint64_t counters_ops(const struct counters *counters, enum op_end end); /* of all kinds */
