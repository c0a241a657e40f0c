/* Sets up requests to the API server: TLS, credentials, proxy, timeouts.
 *
 * libcurl resolves a name in a thread, and waits for that thread when the request is removed or times out (Curl_resolver_kill()).
 * So libcurl gets no time limit, and a request that is given up meanwhile stays until the resolver has returned. */
#include "source/kube/http.h"

#include "http/curl_loop.h"
#include "base/awake.h"
#include "base/file.h"
#include "base/ip.h"
#include "base/text.h"
#include "base/timer.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>
#include <utlist.h>
#include <uv.h>

#define CONNECT_MS 10000 /* for each address of the server's name */
#define PING "/livez?exclude=etcd" /* the server neither queues nor throttles this path. Any answer will do */
#define STUCK_MS 1000 /* see on_stuck() */
#define IDLE_S 118    /* by default, libcurl reuses no connection that was idle for longer */
/* The connection ends if the peer acknowledges nothing for this long: three keepalives. That must come before a watch's ping,
 * because the kernel counts from the start again when it has data to send (net/ipv4/tcp_timer.c). */
#define DEAD_MS 24000

struct kube_http {
	uv_loop_t *loop;
	struct kube_access access;
	struct curl_loop *curl;
	struct kube_call *calls, *ping;
	bool multiplexes;
	const char *direct; /* the entry of access.direct for new requests */
	uint64_t silent_ms; /* when the last request ended in silence, on the loop's clock; 0: none has */
	uint64_t pong_ms;   /* when the last ping was answered */
	struct requests requests;
	int ca_file; /* for set_ca() */
};

struct kube_call {
	struct kube_http *http;
	struct kube_request request;
	const char *direct;      /* its entry of access.direct */
	CURL *easy;
	struct curl_slist *headers, *connect_to;
	uv_timer_t silence;
	uint64_t sent_ms, heard_ms; /* on the loop's clock */
	bool begun, silent, posts;
	bool resolves, abandoned;
	bool excused;            /* sluice stood still when its silence was up, so that counts anew, once */
	struct err err;          /* of body() */
	char curl_error[CURL_ERROR_SIZE];
	struct kube_call *prev, *next;
};

static void free_call(uv_handle_t *handle)
{
	free(handle->data);
}

static void release_easy(struct kube_call *call)
{
	curl_loop_remove(call->http->curl, call->easy);
	curl_easy_cleanup(call->easy);
	curl_slist_free_all(call->headers);
	curl_slist_free_all(call->connect_to);
}

/* free_call() frees the memory when the timer is closed. */
static void close_call(struct kube_call *call)
{
	(void)uv_timer_stop(&call->silence);
	call->abandoned = call->resolves;
	if (call->abandoned)
		return;
	release_easy(call);
	DL_DELETE(call->http->calls, call);
	uv_close((uv_handle_t *)&call->silence, free_call);
}

void kube_call_cancel(struct kube_call *call)
{
	if (call)
		close_call(call);
}

static void count(struct kube_call *call, int status)
{
	double seconds = 0;

	(void)curl_easy_getinfo(call->easy, CURLINFO_STARTTRANSFER_TIME, &seconds);
	requests_add(&call->http->requests, status, call->posts, seconds);
}

static void next_direct(struct kube_http *http)
{
	const char *comma = strchr(http->direct, ',');

	http->direct = comma ? comma + 1 : http->access.direct;
}

static int64_t silence_limit_ms(const struct kube_call *call)
{
	double connected_s = 0;

	(void)curl_easy_getinfo(call->easy, CURLINFO_PRETRANSFER_TIME, &connected_s);
	if (call->resolves || call->begun || connected_s > 0 || call->request.silence_ms < CONNECT_MS)
		return call->request.silence_ms;
	return CONNECT_MS;
}

static void end_call(struct kube_call *call, CURLcode code)
{
	struct kube_answer answer = { .retry_after_ms = -1, .silent = call->silent };
	const struct kube_request request = call->request;
	CLEANUP(free_p) char *error = NULL;
	char span[SPAN_TEXT];
	curl_off_t wait_s = 0;
	long status = 0;

	(void)curl_easy_getinfo(call->easy, CURLINFO_RESPONSE_CODE, &status);
	(void)curl_easy_getinfo(call->easy, CURLINFO_RETRY_AFTER, &wait_s);
	answer.status = (int)status;
	if (wait_s > 0)
		answer.retry_after_ms = wait_s * 1000;
	if (call->silent)
		error = xfmt(call->resolves ? "its name is not resolved after %s" : "nothing received for %s",
			     span_format(silence_limit_ms(call), span));
	else if (*call->err.text)
		error = xstrdup(call->err.text);
	else if (code != CURLE_OK)
		error = xstrdup(*call->curl_error ? call->curl_error : curl_easy_strerror(code));
	if (!call->begun)
		count(call, 0);
	if (call->direct && call->direct == call->http->direct && (!status || status >= 500))
		next_direct(call->http);
	answer.error = error;
	close_call(call);
	request.ended(request.ctx, &answer);
}

static void on_ended(CURL *easy, CURLcode code)
{
	struct kube_call *call;

	(void)curl_easy_getinfo(easy, CURLINFO_PRIVATE, &call);
	call->resolves = false;
	if (call->abandoned)
		close_call(call);
	else
		end_call(call, code);
}

struct kube_http *kube_http_new(struct uv_loop_s *loop, struct kube_access *access)
{
	struct curl_loop *curl = curl_loop_new(loop, on_ended);
	struct kube_http *http = xzalloc(sizeof(*http));

	curl_loop_expect_http2(curl);
	http->loop = loop;
	http->curl = curl;
	http->ca_file = -1;
	http->access = *access;
	http->direct = access->direct;
	for (uint64_t n = uv_hrtime() / 1000 % 60; http->direct && n; n--) /* nodes spread over the servers */
		next_direct(http);
	http->requests.host = strstr(access->server, "://") + 3;
	*access = (struct kube_access){ 0 };
	return http;
}

const char *kube_http_server(const struct kube_http *http)
{
	return http->access.server;
}

const struct requests *kube_http_requests(const struct kube_http *http)
{
	return &http->requests;
}

bool kube_http_multiplexes(const struct kube_http *http)
{
	return http->multiplexes;
}

/* May run inside a callback of libcurl, so libcurl's handles stay until kube_http_free(). */
void kube_http_stop(struct kube_http *http)
{
	struct kube_call *call;

	if (curl_loop_stopped(http->curl))
		return;
	curl_loop_stop(http->curl);
	DL_FOREACH(http->calls, call)
		uv_close((uv_handle_t *)&call->silence, NULL);
}

/* The resolver's thread cannot be ended, so its request and libcurl's state stay for good. */
void kube_http_free(struct kube_http *http)
{
	struct kube_call *call, *next;
	bool resolves = false;

	if (!http)
		return;
	DL_FOREACH_SAFE(http->calls, call, next) {
		resolves = resolves || call->resolves;
		if (!call->resolves)
			release_easy(call);
		free(call);
	}
	if (!resolves)
		curl_loop_free(http->curl);
	close_p(&http->ca_file);
	kube_access_fini(&http->access);
	free(http);
}

static void note_activity(struct kube_call *call)
{
	call->heard_ms = uv_now(call->http->loop);
	call->excused = false;
}

static void on_pong(void *ctx, const struct kube_answer *answer)
{
	struct kube_http *http = ctx;

	http->ping = NULL;
	if (answer->status)
		http->pong_ms = uv_now(http->loop);
}

/* libcurl cannot send HTTP/2's PING on a connection that is in use. */
static void ping(struct kube_http *http, int64_t silence_ms)
{
	const struct kube_request request = { PING, "*/*", .silence_ms = silence_ms, .ctx = http, .ended = on_pong };

	if (http->multiplexes && !http->ping)
		http->ping = kube_http_send(http, &request, NULL);
}

/* For how long has the connection received nothing? The limit if there is none. */
static int64_t connection_silence_ms(int fd)
{
	struct tcp_info info;

	if (getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &(socklen_t){ sizeof(info) }) < 0)
		return INT64_MAX;
	return info.tcpi_last_data_recv;
}

static void on_silence(uv_timer_t *timer)
{
	struct kube_call *call = timer->data;
	const int fd = curl_loop_socket(call->http->curl, call->easy);
	const uint64_t now = uv_now(call->http->loop);
	const int64_t limit_ms = silence_limit_ms(call), shared_ms = connection_silence_ms(fd);
	const bool watches = call->begun && (int64_t)(now - call->sent_ms) < call->request.lasts_ms;
	const int64_t ping_ms = watches ? limit_ms * 3 / 4 : limit_ms;
	int64_t silent_ms = (int64_t)(now - call->heard_ms);

	if (watches && shared_ms < silent_ms)
		silent_ms = shared_ms;
	if (silent_ms < limit_ms) {
		if (silent_ms >= ping_ms)
			ping(call->http, limit_ms);
		timer_once(timer, on_silence, (silent_ms < ping_ms ? ping_ms : limit_ms) - silent_ms);
		return;
	}
	if (silent_ms > limit_ms + AWAKE_SLACK_MS && !call->excused) {
		call->heard_ms = now;
		call->excused = true;
		timer_once(timer, on_silence, ping_ms);
		return;
	}
	if (call->http->multiplexes && fd >= 0 && shared_ms >= limit_ms - AWAKE_SLACK_MS)
		(void)shutdown(fd, SHUT_RDWR); /* or libcurl would send the next request there */
	call->http->silent_ms = now;
	/* After a GOAWAY, the ping takes a new connection. If it was answered there, the watch just moves over. */
	call->silent = !watches || call->http->pong_ms + (uint64_t)limit_ms / 2 < now;
	end_call(call, call->silent ? CURLE_OPERATION_TIMEDOUT : CURLE_OK);
}

/* libcurl 7.88 misses the end of a response whose last frame has filled the buffer, until the connection receives more
 * (lib/http2.c: h2_process_pending_input() does not resume nghttp2 without input). The answer to a ping provides that.
 * A watch needs none: the API server ends it with an empty frame. */
static void on_stuck(uv_timer_t *timer)
{
	struct kube_call *call = timer->data;

	ping(call->http, call->request.silence_ms);
	on_silence(timer);
}

static int on_resolving(void *resolver, void *reserved, void *ctx)
{
	struct kube_call *call = ctx;

	call->resolves = true;
	return 0;
}

/* The answer begins at the empty line after the headers, except after those of a 100 Continue. */
static size_t on_header(char *line, size_t size, size_t n, void *ctx)
{
	struct kube_call *call = ctx;
	const char *type = NULL, *peer = NULL;
	long status = 0, version = 0;

	call->resolves = false;
	note_activity(call);
	(void)curl_easy_getinfo(call->easy, CURLINFO_RESPONSE_CODE, &status);
	if (curl_loop_stopped(call->http->curl) || call->begun || status < 200 || (*line != '\r' && *line != '\n'))
		return size * n;
	(void)curl_easy_getinfo(call->easy, CURLINFO_CONTENT_TYPE, &type);
	call->begun = true;
	count(call, (int)status);
	(void)curl_easy_getinfo(call->easy, CURLINFO_PRIMARY_IP, &peer);
	(void)curl_easy_getinfo(call->easy, CURLINFO_HTTP_VERSION, &version);
	call->http->multiplexes = version == CURL_HTTP_VERSION_2_0;
	if (call->request.begun)
		call->request.begun(call->request.ctx, (int)status, type ? type : "", peer ? peer : "");
	return size * n;
}

static size_t on_body(char *bytes, size_t size, size_t n, void *ctx)
{
	struct kube_call *call = ctx;

	if (curl_loop_stopped(call->http->curl))
		return size * n;
	note_activity(call);
	if (!call->request.lasts_ms && call->request.silence_ms > STUCK_MS)
		timer_once(&call->silence, on_stuck, STUCK_MS);
	if (!call->request.body || call->request.body(call->request.ctx, bytes, size * n, &call->err) == 0)
		return size * n;
	if (!*call->err.text)
		(void)err_set(&call->err, -1, "the answer is invalid");
	return size * n + 1; /* ends the request */
}

/* The kernel must give up before CONNECT_MS, or libcurl never tries a name's next address. Two retries take 7 s. Linux 6.5 adds
 * four, a second apart (net/ipv4/tcp_timer.c: tcp_write_timeout()); then two take 11 s, and one takes 7. */
static int syn_retries(void)
{
	char linear[8];

	return file_read(linear, sizeof(linear), "/proc/sys/net/ipv4/tcp_syn_linear_timeouts") > 0 && atoi(linear) > 2 ? 1 : 2;
}

/* Lets the kernel detect a peer that disappeared without closing the connection. */
static int on_connecting(void *ctx, curl_socket_t fd, curlsocktype purpose)
{
	struct kube_call *call = ctx;

	call->resolves = false;
	if (call->abandoned)
		return CURL_SOCKOPT_ERROR;
	note_activity(call);
	(void)setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &(unsigned){ DEAD_MS }, sizeof(unsigned));
	(void)setsockopt(fd, IPPROTO_TCP, TCP_SYNCNT, &(int){ syn_retries() }, sizeof(int));
	return CURL_SOCKOPT_OK;
}

/* After an address has failed, libcurl 7.88 opens a socket for the next one only when the request runs again, and sets no
 * timer for that (lib/connect.c: is_connected()). */
static int on_closing(void *ctx, curl_socket_t fd)
{
	curl_loop_run_all(ctx);
	return close(fd);
}

/* Takes line. */
static void add_header(struct kube_call *call, char *line)
{
	struct curl_slist *headers = curl_slist_append(call->headers, line);

	if (!headers)
		abort();
	call->headers = headers;
	free(line);
}

static void add_token(struct kube_call *call)
{
	const char *token = call->http->access.token.data;

	if (!token)
		return;
	token += strspn(token, " \t\r\n");
	add_header(call, xfmt("Authorization: Bearer %.*s", (int)strcspn(token, " \t\r\n"), token)); /* only the first line */
}

static void set_secret(CURL *easy, CURLoption option, const struct kube_secret *secret)
{
	struct curl_blob blob = { secret->data, secret->n, CURL_BLOB_COPY };

	if (secret->data)
		(void)curl_easy_setopt(easy, option, &blob);
}

/* CURLOPT_CAINFO_BLOB, since libcurl 7.77: the library that is loaded may be newer than its header */
#define CAINFO_BLOB ((CURLoption)(CURLOPTTYPE_BLOB + 309))

/* libcurl before 7.77 reads certificates only from a file: *file, at first -1, then becomes one in memory. */
static void set_ca(CURL *easy, char *pem, size_t n, int *file)
{
	struct curl_blob blob = { pem, n, CURL_BLOB_COPY };
	char path[32];

	(void)curl_easy_setopt(easy, CURLOPT_CAINFO, NULL);
	(void)curl_easy_setopt(easy, CURLOPT_CAPATH, NULL);
	if (curl_easy_setopt(easy, CAINFO_BLOB, &blob) == CURLE_OK)
		return;
	/* The file keeps its name, because libcurl reuses only connections that were verified with the same one.
	 * After a failure here the request fails, and names the file. */
	if (*file < 0)
		*file = memfd_create("ca", MFD_CLOEXEC);
	if (ftruncate(*file, 0) < 0 || pwrite(*file, pem, n, 0) != (ssize_t)n)
		(void)snprintf(path, sizeof(path), "/dev/null");
	else
		(void)snprintf(path, sizeof(path), "/proc/self/fd/%d", *file);
	(void)curl_easy_setopt(easy, CURLOPT_CAINFO, path);
}

static void set_tls(CURL *easy, struct kube_http *http)
{
	const struct kube_access *access = &http->access;

	if (access->ca.data)
		set_ca(easy, access->ca.data, access->ca.n, &http->ca_file);
	set_secret(easy, CURLOPT_SSLCERT_BLOB, &access->cert);
	set_secret(easy, CURLOPT_SSLKEY_BLOB, &access->key);
	(void)curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, access->insecure ? 0L : 1L);
	(void)curl_easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, access->insecure ? 0L : 2L);
	(void)curl_easy_setopt(easy, CURLOPT_SSL_SESSIONID_CACHE, 0L); /* a resumed session would skip a new CA */
}

/* libcurl expects the name in the URL to be in the certificate. If the certificate has another
 * name, that one goes into the URL, and the real host into CURLOPT_CONNECT_TO. */
static void set_url(struct kube_call *call, const struct kube_access *access)
{
	const char *host = strstr(access->server, "://") + 3, *prefix = host + strcspn(host, "/");
	const char *to = call->direct ? call->direct : host;
	const size_t n = strcspn(to, ",/");
	CLEANUP(free_p) char *connect_to = xfmt("::%.*s%s", (int)n, to, kube_host_length(to) == n ? ":" : "");
	CLEANUP(free_p) char *url = NULL;

	if (access->tls_name) {
		url = xfmt("%.*s%s%s%s", (int)(host - access->server), access->server, access->tls_name,
			   host + kube_host_length(host), call->request.target);
		add_header(call, xfmt("Host: %.*s", (int)(prefix - host), host));
	} else {
		url = xfmt("%s%s", access->server, call->request.target);
	}
	if (access->tls_name || call->direct)
		call->connect_to = curl_slist_append(NULL, connect_to);
	(void)curl_easy_setopt(call->easy, CURLOPT_URL, url);
	(void)curl_easy_setopt(call->easy, CURLOPT_CONNECT_TO, call->connect_to);
}

static bool is_this_node(const char *server)
{
	const char *host = strstr(server, "://") + 3;
	size_t n = *host == '[' ? strcspn(++host, "]") : strcspn(host, ":/");
	CLEANUP(free_p) char *name = xfmt("%.*s", (int)n, host);
	struct ip ip;

	return strcmp(name, "localhost") == 0 || (ip_parse(name, &ip) == 0 && ip_is_loopback(&ip));
}

/* As with kube-proxy: a proxy in the kubeconfig is always used, one from the environment never for
 * a server on this node. */
static void set_proxy(CURL *easy, const struct kube_access *access)
{
	if (access->proxy) {
		(void)curl_easy_setopt(easy, CURLOPT_PROXY, access->proxy);
		(void)curl_easy_setopt(easy, CURLOPT_NOPROXY, "");
	} else if (is_this_node(access->server)) {
		(void)curl_easy_setopt(easy, CURLOPT_NOPROXY, "*");
	}
}

static void set_callbacks(struct kube_call *call)
{
	(void)curl_easy_setopt(call->easy, CURLOPT_PRIVATE, call);
	(void)curl_easy_setopt(call->easy, CURLOPT_ERRORBUFFER, call->curl_error);
	(void)curl_easy_setopt(call->easy, CURLOPT_HEADERFUNCTION, on_header);
	(void)curl_easy_setopt(call->easy, CURLOPT_HEADERDATA, call);
	(void)curl_easy_setopt(call->easy, CURLOPT_WRITEFUNCTION, on_body);
	(void)curl_easy_setopt(call->easy, CURLOPT_WRITEDATA, call);
	(void)curl_easy_setopt(call->easy, CURLOPT_SOCKOPTFUNCTION, on_connecting);
	(void)curl_easy_setopt(call->easy, CURLOPT_SOCKOPTDATA, call);
	(void)curl_easy_setopt(call->easy, CURLOPT_CLOSESOCKETFUNCTION, on_closing);
	(void)curl_easy_setopt(call->easy, CURLOPT_CLOSESOCKETDATA, call->http->curl); /* a connection outlives its request */
	(void)curl_easy_setopt(call->easy, CURLOPT_RESOLVER_START_FUNCTION, on_resolving);
	(void)curl_easy_setopt(call->easy, CURLOPT_RESOLVER_START_DATA, call);
}

/* Idle connections from before a silence may lead to the same dead server, and each would cost another timeout. */
static void avoid_old_connections(struct kube_call *call)
{
	const struct kube_http *http = call->http;
	const long age_s = (long)((uv_now(http->loop) - http->silent_ms) / 1000);

	if (http->silent_ms && age_s < IDLE_S)
		(void)curl_easy_setopt(call->easy, CURLOPT_MAXAGE_CONN, age_s + 1);
}

static void set_options(struct kube_call *call, const struct kube_access *access)
{
	CURL *easy = call->easy;

	(void)curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_2TLS);
	(void)curl_easy_setopt(easy, CURLOPT_PIPEWAIT, (long)(strncmp(access->server, "https:", 6) == 0));
	(void)curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L); /* the daemon ignores SIGPIPE itself */
	(void)curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT, 86400L); /* 0 would mean five minutes */
	(void)curl_easy_setopt(easy, CURLOPT_TCP_KEEPALIVE, 1L);
	(void)curl_easy_setopt(easy, CURLOPT_TCP_KEEPIDLE, 15L);
	(void)curl_easy_setopt(easy, CURLOPT_TCP_KEEPINTVL, 3L);
	(void)curl_easy_setopt(easy, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
	(void)curl_easy_setopt(easy, CURLOPT_USERAGENT, "sluice/" SLUICE_VERSION);
	avoid_old_connections(call);
	set_proxy(easy, access);
	if (call->request.gzip)
		(void)curl_easy_setopt(easy, CURLOPT_ACCEPT_ENCODING, "gzip");
	add_header(call, xfmt("Accept: %s", call->request.accept));
	add_token(call);
	if (call->request.post) {
		add_header(call, xstrdup("Content-Type: application/json"));
		(void)curl_easy_setopt(easy, CURLOPT_COPYPOSTFIELDS, call->request.post);
	}
	(void)curl_easy_setopt(easy, CURLOPT_HTTPHEADER, call->headers);
}

struct kube_call *kube_http_send(struct kube_http *http, const struct kube_request *request, struct err *ret_stale)
{
	struct kube_call *call = xzalloc(sizeof(*call));

	if (kube_access_refresh(&http->access, ret_stale) == 0 && ret_stale)
		ret_stale->text[0] = 0;
	call->http = http;
	call->direct = http->direct;
	call->request = *request;
	call->easy = curl_easy_init();
	if (!call->easy)
		abort();
	set_callbacks(call);
	set_url(call, &http->access);
	set_tls(call->easy, http);
	set_options(call, &http->access);
	call->posts = request->post != NULL;
	call->request.target = call->request.accept = call->request.post = NULL;
	DL_APPEND(http->calls, call);
	(void)uv_timer_init(http->loop, &call->silence);
	call->silence.data = call;
	note_activity(call);
	call->sent_ms = call->heard_ms;
	timer_once(&call->silence, on_silence, silence_limit_ms(call) * 3 / 4);
	curl_loop_add(http->curl, call->easy);
	return call;
}
