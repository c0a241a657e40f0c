/* Who asks, and what for. */
#include "rollout/routes.h"

#include "base/sockaddr.h"
#include "base/text.h"
#include "core/drain/operator_drain.h"
#include "rollout/hooks.h"
#include "rollout/peer_server.h"
#include "serve/status_json.h"

#include <string.h>
#include <sys/socket.h>

#define ORIGINAL_DESTINATION 80 /* SO_ORIGINAL_DST, IP6T_SO_ORIGINAL_DST */

/* Pods share the places of the health port with other nodes, and must take neither theirs nor each other's. */
#define PODS_CLIENTS (ROLLOUT_CLIENTS - PEER_SERVER_REPLIES)
#define PODS_CROWDED 128 /* from then on each pod gets one place */
#define POD_CLIENTS 16
#define POD_QUESTIONS 16 /* about different ports */

struct rollout_routes {
	struct rollout_routes_options options;
	struct hooks *hooks;
	struct peer_server *replies;
};

struct rollout_routes *rollout_routes_new(const struct rollout_routes_options *options)
{
	struct rollout_routes *answers = xzalloc(sizeof(*answers));

	answers->options = *options;
	answers->hooks = hooks_new(options->rollout, options->problems);
	answers->replies = peer_server_new(options->here);
	return answers;
}

void rollout_routes_close(struct rollout_routes *answers)
{
	if (!answers)
		return;
	hooks_close(answers->hooks);
	peer_server_close(answers->replies);
	free(answers);
}

size_t rollout_routes_waiting(const struct rollout_routes *answers)
{
	return hooks_of(answers->hooks, LISTENER_HOOK, NULL) + hooks_of(answers->hooks, LISTENER_HEALTH, NULL);
}

static bool ip_of(const struct sockaddr *sa, struct ip *ret)
{
	*ret = sockaddr_to_unmapped_ip(sa);
	return ret->family;
}

static bool client_ip(struct MHD_Connection *connection, struct ip *ret)
{
	return ip_of(MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CLIENT_ADDRESS)->client_addr, ret);
}

/* Where the client wanted to connect, before the packet filter led it here. */
static bool original_ip(struct MHD_Connection *connection, struct ip *ret)
{
	struct sockaddr_storage at = { 0 };
	socklen_t size = sizeof(at);
	int fd = http_client_fd(connection);

	if (getsockopt(fd, SOL_IP, ORIGINAL_DESTINATION, &at, &size) == 0)
		return ip_of((const struct sockaddr *)&at, ret);
	size = sizeof(at);
	return getsockopt(fd, SOL_IPV6, ORIGINAL_DESTINATION, &at, &size) == 0 && ip_of((const struct sockaddr *)&at, ret);
}

static enum MHD_Result say(struct MHD_Connection *connection, unsigned status, const char *line)
{
	struct text body = { 0 };

	text_add(&body, "%s\n", line);
	return http_answer(connection, status, "text/plain; charset=utf-8", &body, NULL);
}

static bool asks_too_much(const struct rollout_routes *answers, const struct ip *pod)
{
	const size_t all = hooks_of(answers->hooks, LISTENER_HEALTH, NULL);

	return all >= PODS_CLIENTS || hooks_of(answers->hooks, LISTENER_HEALTH, pod) >= (all < PODS_CROWDED ? POD_CLIENTS : 1) ||
	       rollout_asks(answers->options.rollout, pod) >= POD_QUESTIONS;
}

static enum MHD_Result answer_pod(struct rollout_routes *answers, struct MHD_Connection *connection, enum condition until)
{
	struct hook_request request = { .origin = LISTENER_HEALTH, .until = until };
	enum MHD_Result result;

	if (hooks_answer(connection, &result))
		return result;
	if (!client_ip(connection, &request.at.ip))
		return say(connection, MHD_HTTP_BAD_REQUEST, "it is not known which pod asks");
	if (!rollout_may_know(answers->options.rollout, &request.at.ip))
		return say(connection, MHD_HTTP_OK, "no Service has this pod as a backend, so there is nothing to wait for");
	if (asks_too_much(answers, &request.at.ip))
		return say(connection, MHD_HTTP_TOO_MANY_REQUESTS, "this pod asks too much at once");
	return hooks_wait(answers->hooks, connection, &request);
}

static enum MHD_Result answer_kubelet(struct rollout_routes *answers, struct MHD_Connection *connection, const char *path)
{
	struct hook_request request = { .origin = LISTENER_HOOK, .until = CONDITION_QUIET };
	enum MHD_Result result;

	if (hooks_answer(connection, &result))
		return result;
	/* A connection that is not tracked was made to the loopback address. */
	if (!original_ip(connection, &request.at.ip))
		request.at.ip = (struct ip){ .family = AF_INET, .bytes = { 127, [3] = 1 } };
	if (*path != '/' || !condition_parse(path + 1, &request.until))
		request.wrong_path = path;
	return hooks_wait(answers->hooks, connection, &request);
}

static enum MHD_Result answer_operator(struct rollout_routes *answers, struct MHD_Connection *connection)
{
	const char *at = MHD_lookup_connection_value(connection, MHD_GET_ARGUMENT_KIND, ADDRESS_KEY);
	const char *word = MHD_lookup_connection_value(connection, MHD_GET_ARGUMENT_KIND, UNTIL_KEY);
	struct hook_request request = { .origin = LISTENER_CONTROL };
	enum MHD_Result result;

	if (hooks_answer(connection, &result))
		return result;
	if (!at || backend_parse(at, &request.at) < 0 || !word || !condition_parse(word, &request.until))
		return say(connection, MHD_HTTP_BAD_REQUEST, "?" ADDRESS_KEY "=ADDR[:PORT]&" UNTIL_KEY "=quiet|drained");
	request.is_check = MHD_lookup_connection_value(connection, MHD_GET_ARGUMENT_KIND, CHECK_KEY) != NULL;
	return hooks_wait(answers->hooks, connection, &request);
}

static enum peer_kind identify(const struct rollout_routes *answers, struct MHD_Connection *connection, struct ip *ret_ip)
{
	const char *name = MHD_lookup_connection_value(connection, MHD_GET_ARGUMENT_KIND, "name");

	return client_ip(connection, ret_ip) ? answers->options.identify(answers->options.ctx, name, ret_ip) : PEER_OTHER;
}

static enum MHD_Result answer_node(struct rollout_routes *answers, struct MHD_Connection *connection, enum condition until)
{
	enum peer_kind kind;
	struct ip ip;

	if (!answers->options.ready(answers->options.ctx))
		return say(connection, MHD_HTTP_SERVICE_UNAVAILABLE, "sluice has just started: ask again in a moment");
	kind = identify(answers, connection, &ip);
	if (kind == PEER_PENDING)
		return say(connection, MHD_HTTP_SERVICE_UNAVAILABLE, "sluice is reading your Node: ask again in a moment");
	if (kind == PEER_OTHER)
		return say(connection, MHD_HTTP_FORBIDDEN, "only nodes of this cluster get an answer");
	return peer_server_add(answers->replies, connection, &ip, until);
}

static enum MHD_Result answer_greeting(const struct rollout_routes *answers, struct MHD_Connection *connection)
{
	struct ip ip;

	return say(connection, MHD_HTTP_OK, identify(answers, connection, &ip) == PEER_NODE ? "hello" : "hello\n" HELLO_STRANGER);
}

bool rollout_routes_take(struct rollout_routes *answers, struct MHD_Connection *connection, const char *path, enum listener_kind origin, enum MHD_Result *ret)
{
	static const char of_node[] = "/node/";
	enum condition until;

	while (path[0] == '/' && path[1] == '/') /* some kubelets add one */
		path++;
	if (origin == LISTENER_HOOK)
		*ret = answer_kubelet(answers, connection, path);
	else if (origin == LISTENER_CONTROL && strcmp(path, CLUSTER_PATH) == 0)
		*ret = answer_operator(answers, connection);
	else if (origin == LISTENER_HEALTH && strcmp(path, "/node/hello") == 0)
		*ret = answer_greeting(answers, connection);
	else if (origin == LISTENER_HEALTH && strncmp(path, of_node, strlen(of_node)) == 0 && condition_parse(path + strlen(of_node), &until))
		*ret = answer_node(answers, connection, until);
	else if (origin == LISTENER_HEALTH && *path == '/' && condition_parse(path + 1, &until))
		*ret = answer_pod(answers, connection, until);
	else
		return false;
	return true;
}
