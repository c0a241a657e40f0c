/* The netlink protocol: sequence numbers, acknowledgements, the end of answers, timeouts. Knows nothing of
 * IPVS, routes or nf_tables. */
#include "kernel/netlink.h"

#include "base/mono.h"

#include <assert.h>
#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>

#ifndef SOL_NETLINK
#define SOL_NETLINK 270
#endif

#define UNANSWERED 1

static ssize_t fd_send(void *ctx, const void *p, size_t n)
{
	const struct nl_sock *nl = ctx;
	struct sockaddr_nl kernel = { .nl_family = AF_NETLINK };
	struct iovec iov = { (void *)p, n };
	const struct msghdr msg = { .msg_name = &kernel, .msg_namelen = sizeof(kernel), .msg_iov = &iov, .msg_iovlen = 1 };
	ssize_t sent;

	do
		sent = sendmsg(nl->fd, &msg, 0);
	while (sent < 0 && errno == EINTR);
	return sent < 0 ? -errno : sent;
}

static ssize_t fd_recv(void *ctx, void *p, size_t n, bool wait, struct nl_from *ret_from)
{
	const struct nl_sock *nl = ctx;
	struct sockaddr_nl from = { 0 };
	struct iovec iov = { p, n };
	struct msghdr msg = { .msg_name = &from, .msg_namelen = sizeof(from), .msg_iov = &iov, .msg_iovlen = 1 };
	const ssize_t got = recvmsg(nl->fd, &msg, wait ? 0 : MSG_DONTWAIT);

	if (got < 0)
		return -errno;
	*ret_from = (struct nl_from){ .port = from.nl_pid, .truncated = msg.msg_flags & MSG_TRUNC };
	return got;
}

static void set_options(int fd)
{
	const struct timeval wait = { .tv_sec = NL_WAIT_MS / 1000, .tv_usec = NL_WAIT_MS % 1000 * 1000 };
	const int on = 1, room = 8 << 20, out = 32 << 20;

	/* Failures do not matter: these options only make lost and slow answers less likely, and both are handled. */
	(void)setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &wait, sizeof(wait));
	(void)setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &wait, sizeof(wait));
	(void)setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &room, sizeof(room));
	(void)setsockopt(fd, SOL_SOCKET, SO_SNDBUFFORCE, &out, sizeof(out));
	(void)setsockopt(fd, SOL_NETLINK, NETLINK_CAP_ACK, &on, sizeof(on));
	(void)setsockopt(fd, SOL_NETLINK, NETLINK_EXT_ACK, &on, sizeof(on));
	(void)setsockopt(fd, SOL_NETLINK, NETLINK_GET_STRICT_CHK, &on, sizeof(on));
}

int nl_open(struct nl_sock *nl, int bus, struct err *err)
{
	struct sockaddr_nl self = { .nl_family = AF_NETLINK };
	socklen_t size = sizeof(self);

	*nl = (struct nl_sock){ .fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, bus) };
	if (nl->fd < 0)
		return err_set(err, -errno, "open a netlink socket (%d): %m", bus);
	set_options(nl->fd);
	if (bind(nl->fd, (const struct sockaddr *)&self, sizeof(self)) < 0 ||
	    getsockname(nl->fd, (struct sockaddr *)&self, &size) < 0) {
		int code = err_set(err, -errno, "bind a netlink socket (%d): %m", bus);

		nl_close(nl);
		return code;
	}
	nl->port = self.nl_pid;
	nl->io = (struct nl_io){ fd_send, fd_recv, nl };
	nl->buf = xmalloc(NL_BUF_SIZE);
	return 0;
}

void nl_open_io(struct nl_sock *nl, const struct nl_io *io)
{
	*nl = (struct nl_sock){ .io = *io, .fd = -1, .buf = xmalloc(NL_BUF_SIZE) };
}

void nl_close(struct nl_sock *nl)
{
	if (nl->fd > 0)
		close(nl->fd);
	free(nl->buf);
	*nl = (struct nl_sock){ .fd = -1 };
}

struct nlmsghdr *nl_batch_put(struct nl_batch *batch, uint16_t type, uint16_t flags, const void *head, size_t head_size,
			      size_t room)
{
	size_t need = batch->n + MNL_NLMSG_HDRLEN + MNL_ALIGN(head_size) + room;
	struct nlmsghdr *nlh;

	if (need > batch->cap) {
		batch->cap = need * 2;
		batch->p = xrealloc(batch->p, batch->cap);
	}
	nlh = mnl_nlmsg_put_header(batch->p + batch->n);
	nlh->nlmsg_type = type;
	nlh->nlmsg_flags = NLM_F_REQUEST | flags;
	if (head_size)
		memcpy(mnl_nlmsg_put_extra_header(nlh, head_size), head, head_size);
	return nlh;
}

void nl_batch_end(struct nl_batch *batch, const struct nlmsghdr *nlh)
{
	batch->n += MNL_ALIGN(nlh->nlmsg_len);
	batch->count++;
	assert(batch->n <= batch->cap);
}

void nl_batch_fini(struct nl_batch *batch)
{
	free(batch->p);
	*batch = (struct nl_batch){ 0 };
}

enum got {
	GOT_MESSAGES,
	GOT_NOTHING, /* of use: go on */
	GOT_LOSS,    /* one or more messages are lost */
};

/* Receives one datagram of the kernel into nl->buf. Returns enum got or a negative errno. */
static int receive(struct nl_sock *nl, bool wait, size_t *ret_n)
{
	struct nl_from from = { 0 };
	ssize_t n = nl->io.recv(nl->io.ctx, nl->buf, NL_BUF_SIZE, wait, &from);

	if (n == -EINTR)
		return GOT_NOTHING;
	if (n == -ENOBUFS)
		return GOT_LOSS;
	if (n < 0)
		return (int)n;
	if (from.port != 0)
		return GOT_NOTHING; /* any process may send to our address */
	if (from.truncated)
		return GOT_LOSS;
	*ret_n = (size_t)n;
	return GOT_MESSAGES;
}

/* The code in an NLMSG_ERROR or NLMSG_DONE: 0 or a negative errno. ret_text gets the kernel's explanation, or "". */
static int answer_code(const struct nlmsghdr *nlh, char *ret_text, size_t size)
{
	static const struct nl_rule rules[] = { [NLMSGERR_ATTR_MSG] = { 1, true, false } };
	const struct nlattr *attrs[ARRAY_SIZE(rules)];
	size_t head = nlh->nlmsg_type == NLMSG_ERROR ? sizeof(struct nlmsgerr) : sizeof(int);
	int code;

	*ret_text = 0;
	if (mnl_nlmsg_get_payload_len(nlh) < sizeof(code))
		return nlh->nlmsg_type == NLMSG_ERROR ? -EBADMSG : 0;
	memcpy(&code, mnl_nlmsg_get_payload(nlh), sizeof(code));
	if (nlh->nlmsg_flags & NLM_F_ACK_TLVS && nl_attrs_of(nlh, head, rules, ARRAY_SIZE(rules), attrs) == 0 &&
	    attrs[NLMSGERR_ATTR_MSG] && nl_str(attrs[NLMSGERR_ATTR_MSG], ret_text, size) < 0)
		*ret_text = 0;
	return code <= 0 && code > -4096 ? code : -EBADMSG;
}

static int kernel_says(struct err *err, int code, const char *text)
{
	return *text ? err_set(err, code, "the kernel says: %s (%s)", strerror(-code), text)
		     : err_set(err, code, "the kernel says: %s", strerror(-code));
}

/* The answer that is being read. */
struct answer {
	uint32_t seq;
	const struct nl_reader *reader;
	bool incomplete; /* interrupted, truncated or overrun: ask again */
	bool ended;
	int64_t n_rows;
	int code;     /* of the reader, or else of the kernel */
	char text[128];
};

static void answer_datagram(struct answer *a, const void *p, size_t n)
{
	const struct nlmsghdr *nlh = p;
	int left = (int)n;

	for (; !a->ended && mnl_nlmsg_ok(nlh, left); nlh = mnl_nlmsg_next(nlh, &left)) {
		if (nlh->nlmsg_seq != a->seq)
			continue;
		if (nlh->nlmsg_flags & NLM_F_DUMP_INTR || nlh->nlmsg_type == NLMSG_OVERRUN)
			a->incomplete = true;
		if (nlh->nlmsg_type == NLMSG_DONE || nlh->nlmsg_type == NLMSG_ERROR) {
			int code = answer_code(nlh, a->text, sizeof(a->text));

			a->ended = true;
			a->code = a->code ? a->code : code;
		} else if (nlh->nlmsg_type >= NLMSG_MIN_TYPE && !a->code && a->reader->row) {
			a->code = a->reader->row(a->reader->ctx, nlh);
			a->n_rows++;
		}
	}
	if (!a->ended && left > 0)
		a->incomplete = true;
}

/* Reads to the end even if the answer is incomplete: until then the socket accepts no other dump. */
static int answer_read(struct nl_sock *nl, struct answer *a, struct err *err)
{
	const struct mono until = mono_after(mono_now(), NL_TOTAL_MS);
	size_t n = 0;

	while (!a->ended) {
		int got = receive(nl, !a->incomplete, &n);

		if (got == -EAGAIN && a->incomplete)
			break;
		if (got == -EAGAIN || (got >= 0 && mono_reached(mono_after(until, a->n_rows), mono_now())))
			return err_set(err, -ETIMEDOUT, "the kernel does not answer");
		if (got < 0)
			return err_set(err, got, "read the kernel's answer: %s", strerror(-got));
		if (got == GOT_LOSS)
			a->incomplete = true;
		else if (got == GOT_MESSAGES)
			answer_datagram(a, nl->buf, n);
		if (a->code == -E2BIG && !a->ended)
			return err_set(err, a->code, "the kernel's answer is too long");
	}
	if (a->incomplete)
		return -EAGAIN;
	if (a->code == -EBADMSG)
		return err_set(err, a->code, "cannot parse the kernel's answer");
	return a->code ? kernel_says(err, a->code, a->text) : 0;
}

static void restart(const struct nl_reader *reader)
{
	if (reader->restart)
		reader->restart(reader->ctx);
}

static int read_once(struct nl_sock *nl, const struct nl_batch *ask, const struct nl_reader *reader, struct err *err)
{
	struct answer a = { .seq = ++nl->seq, .reader = reader };
	ssize_t sent;
	int code;

	assert(ask->p);
	((struct nlmsghdr *)ask->p)->nlmsg_seq = a.seq;
	restart(reader);
	sent = nl->io.send(nl->io.ctx, ask->p, ask->n);
	if (sent < 0)
		return err_set(err, -ETIMEDOUT, "send to the kernel: %s", strerror((int)-sent));
	code = answer_read(nl, &a, err);
	return code == -EBUSY ? -EAGAIN : code; /* an earlier dump still runs on this socket */
}

int nl_read(struct nl_sock *nl, const struct nl_batch *ask, const struct nl_reader *reader, struct err *err)
{
	assert(ask->count == 1);
	for (int try = 0; try < NL_TRIES; try++) {
		int code = read_once(nl, ask, reader, err);

		if (code != -EAGAIN)
			return code;
		nl->retries++;
	}
	restart(reader);
	return err_set(err, -EAGAIN, "the answer was incomplete %d times", NL_TRIES);
}

struct list {
	int (*row)(void *ctx, const struct nlmsghdr *nlh);
	void *ctx;
	size_t *n, start;
};

static int list_row(void *ctx, const struct nlmsghdr *nlh)
{
	const struct list *list = ctx;

	return list->row(list->ctx, nlh);
}

static void list_restart(void *ctx)
{
	const struct list *list = ctx;

	*list->n = list->start;
}

int nl_list(struct nl_sock *nl, const struct nl_batch *ask, int (*row)(void *ctx, const struct nlmsghdr *nlh), void *ctx, size_t *n, struct err *err)
{
	struct list list = { row, ctx, n, *n };
	const struct nl_reader reader = { list_row, list_restart, &list };
	int code = nl_read(nl, ask, &reader, err);

	if (code)
		list_restart(&list);
	return code;
}

int nl_dump(struct nl_sock *nl, uint16_t type, const void *head, size_t head_size, int (*row)(void *ctx, const struct nlmsghdr *nlh), void *ctx,
	    size_t *n, struct err *err)
{
	CLEANUP(nl_batch_fini) struct nl_batch ask = { 0 };

	nl_batch_end(&ask, nl_batch_put(&ask, type, NLM_F_DUMP, head, head_size, 0));
	return nl_list(nl, &ask, row, ctx, n, err);
}

/* Requests that were sent in one datagram and wait for their results. */
struct pending {
	uint32_t first; /* sequence number of the first */
	size_t n;
	size_t last;    /* the only one that is acknowledged on success, so its answer is the last one */
	int *codes;
	const struct nl_reader *reader; /* NULL: no rows are expected */
	bool transaction;
	bool ended, lost;
	char *text;     /* gets the explanation of the first error; 128 bytes, or NULL */
};

static void pending_datagram(struct pending *p, const void *data, size_t n)
{
	const struct nlmsghdr *nlh = data;
	int left = (int)n;

	for (; mnl_nlmsg_ok(nlh, left); nlh = mnl_nlmsg_next(nlh, &left)) {
		size_t i = nlh->nlmsg_seq - p->first;
		char text[128] = "";

		if (nlh->nlmsg_type == NLMSG_OVERRUN)
			p->lost = true;
		if (nlh->nlmsg_type >= NLMSG_MIN_TYPE && i < p->n && p->reader)
			p->codes[i] = p->reader->row(p->reader->ctx, nlh);
		if (nlh->nlmsg_type != NLMSG_ERROR || i >= p->n)
			continue;
		if (p->codes[i] == UNANSWERED || p->codes[i] == 0)
			p->codes[i] = answer_code(nlh, text, sizeof(text));
		if (p->codes[i] && p->text && !*p->text)
			memcpy(p->text, text, sizeof(text));
		/* If the kernel refuses a transaction's first message, there is no other answer. */
		if (i == p->last || (p->transaction && i == 0 && p->codes[i]))
			p->ended = true;
	}
	if (left > 0)
		p->lost = true;
}

/* The kernel handles the requests within our send(), so after a loss all remaining answers are here: do not wait. */
static void pending_read(struct nl_sock *nl, struct pending *p)
{
	const struct mono until = mono_after(mono_now(), NL_TOTAL_MS);
	size_t n = 0;

	while (!p->ended) {
		int got = receive(nl, !p->lost, &n);

		if (got < 0 || mono_reached(until, mono_now()))
			break;
		if (got == GOT_LOSS)
			p->lost = true;
		else if (got == GOT_MESSAGES)
			pending_datagram(p, nl->buf, n);
	}
	for (size_t i = 0; i < p->n; i++)
		if (p->codes[i] == UNANSWERED)
			p->codes[i] = p->ended && !p->lost ? 0 : -ETIMEDOUT;
}

/* Numbers the messages and asks for the last acknowledgement. Returns their size in bytes and moves *nlh to
 * the next message. */
static size_t number(struct nl_sock *nl, struct nlmsghdr **nlh, const struct pending *p)
{
	size_t bytes = 0;

	for (size_t i = 0; i < p->n; i++) {
		size_t size = MNL_ALIGN((*nlh)->nlmsg_len);

		(*nlh)->nlmsg_seq = ++nl->seq;
		(*nlh)->nlmsg_flags |= i == p->last ? NLM_F_ACK : 0;
		bytes += size;
		*nlh = (struct nlmsghdr *)((char *)*nlh + size);
	}
	return bytes;
}

/* Sends p->n messages, beginning with *nlh, and reads their results. Returns a negative errno if they were
 * not sent. */
static int send_some(struct nl_sock *nl, struct nlmsghdr **nlh, struct pending *p)
{
	void *start = *nlh;
	size_t bytes;
	ssize_t sent;

	p->first = nl->seq + 1;
	bytes = number(nl, nlh, p);
	for (size_t i = 0; i < p->n; i++)
		p->codes[i] = UNANSWERED;
	sent = nl->io.send(nl->io.ctx, start, bytes);
	if (sent >= 0)
		pending_read(nl, p);
	else
		for (size_t i = 0; i < p->n; i++)
			p->codes[i] = -ETIMEDOUT;
	return sent < 0 ? (int)sent : 0;
}

void nl_apply(struct nl_sock *nl, const struct nl_batch *batch, size_t per_send, int *ret_codes)
{
	struct nlmsghdr *nlh = (struct nlmsghdr *)batch->p;

	for (size_t done = 0; done < batch->count;) {
		size_t n = batch->count - done < per_send ? batch->count - done : per_send;
		struct pending p = { .n = n, .last = n - 1, .codes = ret_codes + done };

		(void)send_some(nl, &nlh, &p); /* the codes say so */
		done += n;
	}
}

void nl_ask_each(struct nl_sock *nl, const struct nl_batch *batch, const struct nl_reader *reader, int *ret_codes)
{
	struct nlmsghdr *nlh = (struct nlmsghdr *)batch->p;
	struct pending p = { .n = batch->count, .last = batch->count - 1, .codes = ret_codes, .reader = reader };

	(void)send_some(nl, &nlh, &p); /* the codes say so */
}

int nl_transaction(struct nl_sock *nl, const struct nl_batch *batch, struct err *err)
{
	CLEANUP(free_p) int *codes = xreallocarray(NULL, batch->count, sizeof(*codes));
	struct nlmsghdr *nlh = (struct nlmsghdr *)batch->p;
	char text[128] = "";
	struct pending p = { .n = batch->count, .codes = codes, .transaction = true, .text = text };
	int code;

	assert(batch->count > 2);
	p.last = batch->count - 2; /* the message that ends the batch gets no answer */
	code = send_some(nl, &nlh, &p);
	if (code)
		return err_set(err, -ETIMEDOUT, "send to the kernel: %s", strerror(-code));
	for (size_t i = 0; i < p.n; i++)
		if (codes[i] && codes[i] != -ETIMEDOUT)
			return kernel_says(err, codes[i], text);
	for (size_t i = 0; i < p.n; i++)
		if (codes[i])
			return err_set(err, -ETIMEDOUT, "the kernel does not answer");
	return 0;
}

void nl_receive(struct nl_sock *nl, void (*each)(void *ctx, const struct nlmsghdr *nlh), void *ctx)
{
	for (int i = 0; i < NL_RECEIVE_MOST; i++) {
		struct nl_from from = { 0 };
		int left = (int)nl->io.recv(nl->io.ctx, nl->buf, NL_BUF_SIZE, false, &from);

		if (left < 0)
			return;
		if (from.port || from.truncated)
			continue;
		for (const struct nlmsghdr *nlh = (void *)nl->buf; mnl_nlmsg_ok(nlh, left); nlh = mnl_nlmsg_next(nlh, &left))
			each(ctx, nlh);
	}
}
