/* A check by a script: one connection to `sluice run-checks`. This process starts no program. */
#include "check/probe.h"

#include "check/script_request.h"

#include <errno.h>
#include <string.h>
#include <sys/un.h>
#include <uv.h>

struct script_probe {
	uv_poll_t poll; /* the first member */
	int fd;
	struct mono started;
	probe_ended_fn *ended;
	void *ctx;
};

/* Returns the socket, or a negative errno. */
static int connect_to_runner(void)
{
	static const struct sockaddr_un runner = { AF_UNIX, RUNNER_SOCKET };
	const int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	int error;

	if (fd < 0)
		return -errno;
	if (connect(fd, (const struct sockaddr *)&runner, sizeof(runner)) == 0)
		return fd;
	error = errno;
	(void)close(fd);
	return -error;
}

bool script_runner_is_reachable(void)
{
	const int fd = connect_to_runner();

	if (fd < 0)
		return false;
	(void)close(fd);
	return true;
}

static void on_closed(uv_handle_t *poll)
{
	free(poll);
}

void script_probe_cancel(struct script_probe *probe)
{
	uv_close((uv_handle_t *)&probe->poll, on_closed);
	(void)close(probe->fd);
}

static void end(struct script_probe *probe, enum probe_end how, const char *answer)
{
	script_probe_cancel(probe);
	probe->ended(probe->ctx, how, answer);
}

static void on_readable(uv_poll_t *poll, int status, int events)
{
	struct script_probe *probe = (struct script_probe *)poll;
	char message[SCRIPT_MESSAGE_MAX] = "";
	const ssize_t n = recv(probe->fd, message, sizeof(message) - 1, 0);

	if (n < 0 && errno == EAGAIN && status == 0)
		return;
	if (n <= 0)
		end(probe, PROBE_NOT_RUN, RUNNER_SILENT_TEXT);
	else if (*message == SCRIPT_STARTED)
		probe->started = mono_now();
	else if (*message == SCRIPT_PASSED)
		end(probe, PROBE_PASSED, message + 1);
	else
		end(probe, *message == SCRIPT_FAILED ? PROBE_FAILED : PROBE_NOT_RUN, message + 1);
}

static void explain(int code, struct err *err)
{
	if (code == -ENOENT || code == -ECONNREFUSED)
		(void)err_set(err, code, "`sluice run-checks` does not run");
	else if (code == -EACCES)
		(void)err_set(err, code, "only the group root may use `sluice run-checks`");
	else if (code == -EAGAIN || code == -EPIPE)
		(void)err_set(err, code, RUNNER_SILENT_TEXT);
	else
		(void)err_set(err, code, "%s", strerror(-code));
}

struct script_probe *script_probe_new(uv_loop_t *loop, const struct check *check, const struct rs_key *to, probe_ended_fn *ended,
				      void *ctx, struct err *err)
{
	CLEANUP(free_p) char *request = script_request_format(check->host, to);
	CLEANUP(free_p) struct script_probe *probe = xzalloc(sizeof(*probe));
	const int fd = connect_to_runner();
	int r;

	if (fd < 0) {
		explain(fd, err);
		return NULL;
	}
	*probe = (struct script_probe){ .fd = fd, .started = MONO_NEVER, .ended = ended, .ctx = ctx };
	r = send(fd, request, strlen(request), MSG_NOSIGNAL) < 0 ? -errno : uv_poll_init(loop, &probe->poll, fd);
	if (r < 0) {
		explain(r, err);
		(void)close(fd);
		return NULL;
	}
	(void)uv_poll_start(&probe->poll, UV_READABLE, on_readable);
	return TAKE(probe);
}

struct mono script_probe_started(const struct script_probe *probe)
{
	return probe->started;
}
