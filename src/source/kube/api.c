/* Sends the requests of each kind, decodes the answers, and passes changes to the sink in bursts. The files of this folder:
 *
 *   api.c                  one *watcher* for each kind; it owns all the parts below, and is the only one to call the sink
 *     list_watch.c         decides a watcher's next request, which query.c writes; messages.c words its errors
 *     burst.c              gathers changes that come together
 *     events.c             posts Events
 *   api_queries.c          questions from the daemon, which it passes to:
 *     other_nodes.c        decides when the other Nodes are read, listed or watched; it steers the last watcher
 *     lookup.c             reads one object by its name
 *     claims.c             asks whether this node is meant to have kube-proxy; claims_read.c understands the answers
 *   http.c                 sends all requests, over one connection if it can
 *     access.c             keeps the server's address and the credentials, which discover.c and kubeconfig.c find
 *
 * A request that fails changes nothing. In particular, it is never taken for an empty list. */
#include "source/kube/api_parts.h"

#include "base/text.h"
#include "base/timer.h"
#include "source/kube/burst.h"
#include "source/kube/claims.h"
#include "source/kube/events.h"
#include "source/kube/discover.h"
#include "source/kube/http.h"
#include "source/kube/lookup.h"
#include "source/kube/messages.h"

#include <string.h>
#include <sys/random.h>
#include <uv.h>

#define CALM_MS 1000     /* the log says "back" after this time without an error */
#define FIRST_ANSWER_MS 3000 /* after which `sluice status` names the server; requests time out much later */
#define TROUBLE_TRIES 3  /* failed requests in a row before the log says so */
#define REPORTS_MAX 20   /* objects reported for each request */

#define NOT_FOR_US "!service.kubernetes.io/headless,!service.kubernetes.io/service-proxy-name"

static const struct kube_kind kinds[SOURCE_KINDS] = {
	{ "Service", "services", "/api/v1/services", NOT_FOR_US, "spec.clusterIP!=None", true },
	{ "EndpointSlice", "endpointslices", "/apis/discovery.k8s.io/v1/endpointslices", NOT_FOR_US, NULL, false },
	{ "Node", "nodes", "/api/v1/nodes", NULL, NULL, false },
};

const struct kube_api_options kube_api_defaults = { .format = KUBE_PROTOBUF, .brake_ms = 60000, .silence_ms = 40000,
						    .nodes_ms = 30000 };

/* Takes line. */
static void report(const struct kube_api *api, enum log_level level, char *line)
{
	if (api->running)
		api->sink.report(api->sink.ctx, level, line);
	free(line);
}

static void report_connected(const struct kube_api *api)
{
	report(api, LOG_INFO, xfmt("%s: connected, services=%zu endpointslices=%zu nodes=%zu", api->name,
				   api->watchers[SERVICES].follow.list.n, api->watchers[SLICES].follow.list.n,
				   api->watchers[NODES].follow.list.n));
}

static bool is_of_nodes(const struct kube_watcher *w)
{
	return w >= &w->api->watchers[NODES];
}

/* Nodes may be missing after a while, because all Services can be served without them. That time begins when the server has sent
 * the other lists: after an outage, it only has yet to be asked again. */
static bool is_optional(const struct kube_api *api, const struct kube_watcher *w)
{
	return is_of_nodes(w) && mono_now().ms - api->services_listed.ms >= api->options.nodes_ms;
}

/* Tells the sink when it has everything that can be read, and later when nothing is unreadable any more. */
static void tell_synced(struct kube_api *api)
{
	bool partial = false;

	for (size_t i = 0; i < SOURCE_KINDS; i++) {
		const struct kube_watcher *w = &api->watchers[i];
		const struct model_list *list = &w->follow.list;

		if (is_of_nodes(w) && !mono_set(api->services_listed)) {
			api->services_listed = mono_now();
			api->services_changed = api->watchers[SERVICES].follow.changed;
		}
		if (!list->complete && !is_optional(api, w))
			return;
		/* An unreadable Node hides no Service or endpoint. */
		partial = partial || !list->complete || list->braking || (!is_of_nodes(w) && list->unnamed);
	}
	if (api->sync == SYNC_DONE || (api->sync == SYNC_PARTIAL && partial))
		return;
	if (api->sync == SYNC_NONE)
		report_connected(api);
	api->sync = partial ? SYNC_PARTIAL : SYNC_DONE;
	if (api->running)
		api->sink.synced(api->sink.ctx, partial);
}

/* Has the watch of slices got further than the model knows? What comes during a list counts only at its end. */
static bool has_new_version(const struct kube_api *api)
{
	const struct kube_follow *f = &api->watchers[SLICES].follow;

	return !f->list.open && f->version && kube_version(f->version) != model_versions(api->sink.model).heard;
}

static bool pass_on(void *ctx)
{
	struct kube_api *api = ctx;
	const struct kube_follow *slices = &api->watchers[SLICES].follow;
	const struct model_list *own = &api->watchers[NODES].follow.list;
	const bool differs = model_update(api->sink.model, NULL, NULL), further = has_new_version(api);

	other_nodes_see_update(&api->other_nodes);
	if (further)
		model_set_versions(api->sink.model, (struct slice_versions){ kube_version(slices->version), slices->changed });
	if ((differs || further) && api->sink.changed)
		api->sink.changed(api->sink.ctx);
	if (api->running)
		tell_synced(api);
	if (own->complete && !own->n && !api->options.only_node && !api->watchers[OTHERS].follow.list.complete)
		(void)api_has_nodes(&api->source, api->started, false); /* if there are others, this node's name is wrong */
	return differs;
}

static void on_calm(uv_timer_t *timer)
{
	struct kube_api *api = timer->data;
	char span[SPAN_TEXT];

	report(api, LOG_INFO, xfmt("API server %s: back after %s", kube_http_server(api->http),
				   span_format(mono_now().ms - api->trouble_since.ms, span)));
	api->trouble_since = MONO_NEVER;
	free(TAKE(api->trouble));
	api->lost = false;
	for (size_t i = 0; i < WATCHERS; i++)
		api->watchers[i].reported_code = 0;
}

/* Reports a denial once for each kind, and a lost connection once. */
static void report_trouble(struct kube_watcher *w)
{
	const struct kube_trouble *trouble = &w->follow.trouble;
	struct kube_api *api = w->api;
	const bool denied = kube_trouble_is_denial(trouble);
	CLEANUP(free_p) char *line = NULL;

	if (denied ? w->reported_code == trouble->code : api->lost)
		return;
	if (denied)
		w->reported_code = trouble->code;
	else
		api->lost = true;
	if (!mono_set(api->trouble_since))
		api->trouble_since = mono_now();
	line = kube_trouble_line(kube_http_server(api->http), w->follow.kind, trouble);
	report(api, LOG_WARN,
	       xfmt("%s%s", line, api->options.once || denied ? "" : "; keeping the known Services, trying again"));
}

/* Does not report the first failures, because servers restart and connections end. */
static void check_troubles(struct kube_api *api)
{
	const struct kube_watcher *first = NULL;
	bool well = true;

	for (size_t i = 0; i < WATCHERS; i++) {
		struct kube_watcher *w = &api->watchers[i];

		well = well && !w->follow.trouble.tries;
		if (w->follow.trouble.tries < TROUBLE_TRIES)
			continue;
		report_trouble(w);
		first = first ? first : w;
	}
	if (first) {
		free(api->trouble);
		api->trouble = kube_trouble_line(kube_http_server(api->http), first->follow.kind, &first->follow.trouble);
		api->trouble_code = first->follow.trouble.code;
	}
	if (!api->running)
		return;
	if (!well)
		(void)uv_timer_stop(&api->calm);
	else if (mono_set(api->trouble_since) && !uv_is_active((uv_handle_t *)&api->calm))
		timer_once(&api->calm, on_calm, CALM_MS);
}

static void report_brake(struct kube_watcher *w)
{
	if (w->follow.list.braking == w->brake_reported)
		return;
	w->brake_reported = w->follow.list.braking;
	if (w->brake_reported)
		report(w->api, LOG_WARN, kube_brake_line(&w->follow));
	else
		report(w->api, LOG_INFO, xfmt("the API server's list of %s is accepted now", w->follow.kind->plural));
}

static void on_due(uv_timer_t *timer);

void watcher_schedule(struct kube_watcher *w)
{
	struct mono due = kube_follow_due(&w->follow), now = mono_now();

	if (!mono_set(due))
		(void)uv_timer_stop(&w->due);
	else
		timer_once(&w->due, on_due, due.ms - now.ms);
}

void watcher_proceed(struct kube_watcher *w)
{
	struct kube_api *api = w->api;
	const bool has_listed_others = w == &api->watchers[OTHERS] && other_nodes_list_is_pending(&api->other_nodes);

	report_brake(w);
	check_troubles(api);
	if (!api->running)
		return;
	if (model_has_news(api->sink.model) || has_new_version(api) || api->sync != SYNC_DONE || has_listed_others)
		burst_add(&api->burst, api->sync != SYNC_NONE);
	if (!has_listed_others)
		watcher_schedule(w);
}

static void report_object(struct kube_watcher *w, enum kube_event_kind kind, const struct object_error *error, bool kept)
{
	enum log_level level = kind == KUBE_SKIPPED ? LOG_DEBUG : LOG_WARN;

	if (level == LOG_DEBUG || w->n_reports++ < REPORTS_MAX)
		report(w->api, level, kube_object_line(w->follow.kind, error, kept));
}

static void on_event(void *ctx, struct kube_event *event)
{
	struct kube_watcher *w = ctx;
	enum kube_event_kind kind = event->kind;
	const struct object_error *error = event->error;
	enum told told;

	if (kind == KUBE_UNKNOWN)
		report(w->api, LOG_DEBUG,
		       xfmt("the API server's watch of %s sent an event of unknown type", w->follow.kind->plural));
	told = kube_follow_event(&w->follow, event);
	if (told != TOLD_KNOWN && error && *error->reason)
		report_object(w, kind, error, told == TOLD_KEPT);
}

/* Tells the API server's address, which no Service may use. */
static void tell_peer(struct kube_api *api, const char *address)
{
	struct change change = { .kind = CHANGE_API_SERVER, .api_server = api->server };

	if (ip_parse(address, &change.api_server.peer) == 0)
		(void)model_tell(api->sink.model, NULL, &change);
}

/* An error of the server is a Status in the requested format; one of a proxy may have any format. */
static void on_begun(void *ctx, int status, const char *type, const char *peer)
{
	struct kube_watcher *w = ctx;
	bool protobuf = strstr(type, "protobuf"), json = strstr(type, "json");

	w->status = status;
	w->api->answered = true;
	if (protobuf || json)
		w->stream = kube_stream_new(protobuf ? KUBE_PROTOBUF : KUBE_JSON, w->watch && status == 200,
					    w->follow.kind->kind, on_event, w);
	if (status != 200 || !w->stream)
		return;
	tell_peer(w->api, peer);
	if (w->watch)
		w->heard = mono_now();
	kube_follow_accepted(&w->follow);
	watcher_proceed(w);
}

static int on_body(void *ctx, const void *bytes, size_t n, struct err *err)
{
	struct kube_watcher *w = ctx;
	struct err ignored;
	int r;

	if (!w->stream && w->status == 200)
		return err_set(err, -EPROTO, "the answer is neither JSON nor protobuf: this is not an API server");
	if (!w->stream)
		return 0;
	r = kube_stream_feed(w->stream, bytes, n, w->status == 200 ? err : &ignored);
	if (w->status != 200 && r < 0) {
		kube_stream_free(w->stream);
		w->stream = NULL;
		return 0;
	}
	if (w->watch && w->status == 200)
		w->heard = mono_now();
	watcher_proceed(w);
	/* A watch sends nothing after an error, but some servers leave it open. */
	return r == 0 && w->watch && w->follow.code ? err_set(err, -EPROTO, "%s", w->follow.message) : r;
}

static void drop_stream(struct kube_watcher *w)
{
	kube_stream_free(w->stream);
	w->stream = NULL;
	if (w->n_reports > REPORTS_MAX)
		report(w->api, LOG_WARN, xfmt("%zu more %s cannot be used", w->n_reports - REPORTS_MAX, w->follow.kind->plural));
	w->n_reports = 0;
}

static void on_ended(void *ctx, const struct kube_answer *http_answer)
{
	struct kube_watcher *w = ctx;
	struct kube_answer answer = *http_answer;
	struct kube_list list = { 0 };
	CLEANUP(free_p) char *status = NULL;
	struct err err = { 0 };
	bool whole = false;

	w->call = NULL;
	if (w->stream && !answer.error) {
		whole = kube_stream_end(w->stream, &list, &err) == 0;
		if (!whole && answer.status == 200)
			answer.error = err.text;
	}
	if (answer.status != 200 && !answer.error)
		answer.error = status = xfmt("HTTP status %d", answer.status);
	if (answer.silent && w->watch && w->follow.renewals) /* other servers may be silent while all is well */
		report(w->api, LOG_WARN, xfmt("%s: watch of %s: %s; connecting again", w->api->name, w->follow.kind->plural,
					      answer.error));
	kube_follow_end(&w->follow, &answer, whole && !w->watch && answer.status == 200 ? &list : NULL, mono_now());
	if (!w->watch && answer.status == 200 && !answer.error)
		w->heard = mono_now();
	drop_stream(w);
	watcher_proceed(w);
}

static void report_stale(struct kube_api *api, const struct err *stale)
{
	if (strcmp(stale->text, api->stale) == 0)
		return;
	if (*stale->text)
		report(api, LOG_WARN, xfmt("%s; using the content that was read before", stale->text));
	else
		report(api, LOG_INFO, xstrdup("the files with the credentials for the API server can be read again"));
	strcpy(api->stale, stale->text);
}

static void on_due(uv_timer_t *timer)
{
	struct kube_watcher *w = timer->data;
	bool json = w->api->options.format == KUBE_JSON;
	struct err stale = { 0 };
	struct kube_ask ask;

	kube_call_cancel(w->call);
	drop_stream(w);
	kube_follow_ask(&w->follow, mono_now(), kube_http_multiplexes(w->api->http), &ask);
	w->watch = ask.watch;
	w->status = 0;
	w->call = kube_http_send(w->api->http, &(struct kube_request){
		.target = ask.target,
		.accept = json ? "application/json" : "application/vnd.kubernetes.protobuf,application/json",
		.gzip = !ask.watch, .silence_ms = ask.silence_ms, .lasts_ms = ask.lasts_ms,
		.ctx = w, .begun = on_begun, .body = on_body, .ended = on_ended,
	}, &stale);
	free(ask.target);
	report_stale(w->api, &stale);
	watcher_proceed(w);
}

static void start_watcher(struct kube_api *api, size_t i, uint64_t seed)
{
	const struct kube_follow_options options = {
		.silence_ms = api->options.silence_ms,
		.brake_ms = i == OTHERS ? 0 : api->options.brake_ms,
		.phase_s = (unsigned)((seed % 60 + i * 60 / SOURCE_KINDS) % 60),
		.seed = seed + 2 * i,
	};
	struct kube_watcher *w = &api->watchers[i];

	w->api = api;
	w->heard = MONO_NEVER;
	kube_follow_init(&w->follow, api->sink.model, &api->kinds[i], &options);
	if (i == OTHERS) /* if a server ignores the selectors, two lists have this Node: "followed" comes first */
		w->follow.list.name = "listed";
	if (i == OTHERS || (api->options.only_node && i != NODES))
		kube_follow_pause(&w->follow);
	(void)uv_timer_init(api->loop, &w->due);
	w->due.data = w;
	watcher_schedule(w);
}

static void api_report(void *ctx, enum log_level level, const char *line)
{
	const struct kube_api *api = ctx;

	api->sink.report(api->sink.ctx, level, line);
}

static int api_start(struct source *source, struct uv_loop_s *loop, const struct source_sink *sink, struct err *err)
{
	struct kube_api *api = (struct kube_api *)source;
	struct kube_access access;
	uint64_t seed;
	int r = kube_access_find(api->kubeconfig, api->master, &access, err);

	if (r < 0)
		return r;
	access.direct = api->options.direct;
	r = api->options.only_node ? 0 : kube_server_locate(&access, &api->server, err);
	if (r < 0) {
		kube_access_fini(&access);
		return r;
	}
	free(api->name);
	api->name = xfmt("API server %s", access.server);
	api->silence = xfmt("%s has not answered yet", api->name);
	api->http = kube_http_new(loop, &access);
	api->loop = loop;
	api->sink = *sink;
	api->burst = (struct burst){ .model = sink->model, .pass_on = pass_on, .ctx = api };
	burst_start(&api->burst, loop);
	(void)uv_timer_init(loop, &api->calm);
	api->calm.data = api;
	api->events = event_queue_new(loop, api->http, api_report, api);
	api->slices = kube_lookups_new(loop, api->http, &kinds[SLICES], api->options.nodes_ms, NULL, NULL);
	api->running = true;
	api->started = mono_now();
	if (getrandom(&seed, sizeof(seed), GRND_NONBLOCK) < 0)
		seed = (uint64_t)mono_cost_us();
	for (size_t i = 0; i < WATCHERS; i++)
		start_watcher(api, i, seed);
	other_nodes_start(&api->other_nodes, &api->watchers[OTHERS]);
	return 0;
}

static void api_rescan(struct source *source)
{
	struct kube_api *api = (struct kube_api *)source;

	if (!api->running)
		return;
	other_nodes_rescan(&api->other_nodes);
	for (size_t i = 0; i < WATCHERS; i++) {
		if (mono_set(api->watchers[i].follow.next))
			kube_follow_relist(&api->watchers[i].follow, mono_now());
		watcher_schedule(&api->watchers[i]);
	}
}

static void api_stop(struct source *source)
{
	struct kube_api *api = (struct kube_api *)source;

	if (!api->running)
		return;
	api->running = false;
	event_queue_stop(api->events);
	other_nodes_stop(&api->other_nodes);
	kube_lookups_stop(api->slices);
	kube_http_stop(api->http);
	burst_stop(&api->burst);
	uv_close((uv_handle_t *)&api->calm, NULL);
	for (size_t i = 0; i < WATCHERS; i++)
		uv_close((uv_handle_t *)&api->watchers[i].due, NULL);
}

static void api_free(struct source *source)
{
	struct kube_api *api = (struct kube_api *)source;

	if (!api)
		return;
	event_queue_free(api->events);
	other_nodes_fini(&api->other_nodes);
	kube_lookups_free(api->slices);
	claims_query_free(api->claims);
	kube_http_free(api->http);
	for (size_t i = 0; i < WATCHERS; i++) {
		kube_stream_free(api->watchers[i].stream);
		kube_follow_fini(&api->watchers[i].follow);
	}
	free(api->trouble);
	free(api->own);
	free(api->others);
	free(api->kubeconfig);
	free(api->master);
	free(api->silence);
	free(api->name);
	free(api);
}

/* heard_ms is normally up to a minute, because a server sends a bookmark about that often if
 * nothing changes. */
static void api_state(const struct source *source, struct view_source *ret)
{
	const struct kube_api *api = (const struct kube_api *)source;
	struct mono now = mono_now();

	*ret = (struct view_source){ api->name, mono_set(api->trouble_since) ? now.ms - api->trouble_since.ms : -1,
				     .n_kinds = SOURCE_KINDS, .requests = api->http ? kube_http_requests(api->http) : NULL,
				     .trouble = api->trouble, .advice = kube_trouble_advice(api->trouble_code) };
	if (api->running && !api->answered && ret->trouble_ms < 0 && now.ms - api->started.ms >= FIRST_ANSWER_MS) {
		ret->trouble_ms = now.ms - api->started.ms;
		ret->trouble = api->silence;
	}
	for (size_t i = 0; i < SOURCE_KINDS; i++) {
		const struct mono heard = api->watchers[i].heard;

		ret->kinds[i].kind = kinds[i].kind;
		ret->kinds[i].heard_ms = api->running && mono_set(heard) ? now.ms - heard.ms : -1;
	}
}

static void api_note(struct source *source, const struct source_note *note)
{
	struct kube_api *api = (struct kube_api *)source;

	if (api->running)
		event_queue_post(api->events, note);
}

static const struct source_vtbl kube_api_vtbl = {
	.start = api_start, .rescan = api_rescan, .state = api_state, .note = api_note, .stop = api_stop, .free = api_free,
	.has_node = api_has_node, .has_peer = api_has_peer, .has_nodes = api_has_nodes, .keep_nodes = api_keep_nodes,
	.is_current = api_is_current,
};

static void choose_kinds(struct kube_api *api, const char *node)
{
	memcpy(api->kinds, kinds, sizeof(kinds));
	if (!node)
		return;
	api->own = xfmt("metadata.name=%s", node);
	api->others = xfmt("metadata.name!=%s", node);
	api->kinds[OTHERS] = api->kinds[NODES];
	api->kinds[NODES].fields = api->own;
	api->kinds[OTHERS].fields = api->others;
}

struct source *kube_api_new(const struct kube_api_options *options)
{
	struct kube_api *api = xzalloc(sizeof(*api));

	api->source.v = &kube_api_vtbl;
	api->options = *options;
	api->name = xstrdup("API server");
	api->kubeconfig = xstrdup(options->kubeconfig);
	api->master = xstrdup(options->master);
	api->trouble_since = api->services_listed = MONO_NEVER;
	choose_kinds(api, options->node);
	return &api->source;
}
