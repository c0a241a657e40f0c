/* Reports of the packet filter: complete, incomplete, and truncated. */
#include "kernel/conntrack/reports.h"

#include "test/unit/support/unit.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <linux/netfilter/nfnetlink_log.h>

enum lack { NOTHING, CONNECTION, PREFIX, ORIG, REPLY, LACKS };

static void put_tuple(struct nlmsghdr *nlh, uint16_t type, uint8_t proto, struct rs_key from, struct rs_key to)
{
	const bool v4 = from.ip.family == AF_INET;
	struct nlattr *nest = mnl_attr_nest_start(nlh, type), *part = mnl_attr_nest_start(nlh, CTA_TUPLE_IP);

	mnl_attr_put(nlh, v4 ? CTA_IP_V4_SRC : CTA_IP_V6_SRC, ip_size(&from.ip), from.ip.bytes);
	mnl_attr_put(nlh, v4 ? CTA_IP_V4_DST : CTA_IP_V6_DST, ip_size(&to.ip), to.ip.bytes);
	mnl_attr_nest_end(nlh, part);
	part = mnl_attr_nest_start(nlh, CTA_TUPLE_PROTO);
	mnl_attr_put_u8(nlh, CTA_PROTO_NUM, proto);
	mnl_attr_put_u16(nlh, CTA_PROTO_SRC_PORT, htons(from.port));
	mnl_attr_put_u16(nlh, CTA_PROTO_DST_PORT, htons(to.port));
	mnl_attr_nest_end(nlh, part);
	mnl_attr_nest_end(nlh, nest);
}

static uint32_t status; /* of the next message's connection */

/* Valid until the next call. */
static struct nlmsghdr *message(struct vs_key vs, struct rs_key rs, const char *prefix, enum lack lack)
{
	static uint32_t buf[256];
	const struct rs_key client = rs_of(vs.ip.family == AF_INET ? "198.51.100.90:40000" : "[2001:db8::90]:40000");
	struct nlmsghdr *nlh = mnl_nlmsg_put_header(buf);
	struct nfgenmsg *head = mnl_nlmsg_put_extra_header(nlh, sizeof(*head));
	struct nlattr *nest;

	nlh->nlmsg_type = NFNL_SUBSYS_ULOG << 8 | NFULNL_MSG_PACKET;
	head->nfgen_family = vs.ip.family;
	mnl_attr_put_u32(nlh, NFULA_MARK, 0);
	if (lack != CONNECTION) {
		nest = mnl_attr_nest_start(nlh, NFULA_CT);
		if (lack != ORIG)
			put_tuple(nlh, CTA_TUPLE_ORIG, vs.proto, client, (struct rs_key){ .ip = vs.ip, .port = vs.port });
		if (lack != REPLY)
			put_tuple(nlh, CTA_TUPLE_REPLY, vs.proto, rs, vs.proto == PROTO_UDP ? rs_of("[fd00::1]:999") : client);
		mnl_attr_put_u32(nlh, CTA_STATUS, htonl(status));
		mnl_attr_nest_end(nlh, nest);
	}
	if (lack != PREFIX)
		mnl_attr_put_strz(nlh, NFULA_PREFIX, prefix);
	return nlh;
}

static void names_both_servers(void **state)
{
	static const struct {
		const char *vs, *rs;
		const char *prefix;
		enum sign sign;
	} cases[] = {
		{ "10.96.0.10:80/tcp", "10.1.0.5:8080", "reset", SIGN_RESET },
		{ "10.96.0.10:80/tcp", "10.1.0.5:8080", "unreachable", SIGN_ICMP },
		{ "[fd00::10]:80/tcp", "[fd00:1::5]:8080", "served", SIGN_SERVED },
		{ "[fd00::10]:53/udp", "[fd00:1::5]:5353", "unanswered", SIGN_UNANSWERED },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const struct vs_key vs = vs_of(cases[i].vs);
		const struct rs_key rs = rs_of(cases[i].rs);
		struct report report;

		assert_int_equal(reports_get(message(vs, rs, cases[i].prefix, NOTHING), &report), 0);
		assert_memory_equal(&report.vs, &vs, sizeof(vs));
		assert_memory_equal(&report.rs, &rs, sizeof(rs));
		assert_int_equal(report.sign, cases[i].sign);
		assert_int_equal(report.masqueraded, vs.proto == PROTO_UDP);
		assert_int_equal(report.client.bytes[vs.ip.family == AF_INET ? 3 : 15], vs.ip.family == AF_INET ? 90 : 0x90);
	}
}

static enum sign heard_as(const char *vs, uint32_t bits)
{
	struct report report;

	status = IPS_CONFIRMED | bits;
	assert_int_equal(reports_get(message(vs_of(vs), rs_of("10.1.0.5:8080"), "heard", NOTHING), &report), 0);
	return report.sign;
}

static void only_a_handshake_is_a_success(void **state)
{
	assert_int_equal(heard_as("10.96.0.10:80/tcp", IPS_SEEN_REPLY), SIGN_SERVED);
	assert_int_equal(heard_as("10.96.0.10:80/tcp", IPS_SEEN_REPLY | IPS_ASSURED), SIGN_HEARD);
	assert_int_equal(heard_as("10.96.0.10:80/tcp", IPS_DYING), SIGN_HEARD);
}

static void refuses_what_is_incomplete(void **state)
{
	const struct vs_key vs = vs_of("10.96.0.10:80/tcp");
	const struct rs_key rs = rs_of("10.1.0.5:8080");
	struct nlmsghdr *nlh;
	struct report report;

	for (int lack = CONNECTION; lack < LACKS; lack++)
		assert_int_equal(reports_get(message(vs, rs, "reset", (enum lack)lack), &report), -EBADMSG);
	assert_int_equal(reports_get(message(vs, rs, "of another program", NOTHING), &report), -EBADMSG);
	nlh = message(vs, rs, "reset", NOTHING);
	nlh->nlmsg_type = NLMSG_DONE;
	assert_int_equal(reports_get(nlh, &report), -EBADMSG);
	nlh = message(vs, rs, "reset", NOTHING);
	((struct nfgenmsg *)mnl_nlmsg_get_payload(nlh))->nfgen_family = AF_INET6;
	assert_int_equal(reports_get(nlh, &report), -EBADMSG);
	nlh = message(vs, rs, "reset", NOTHING);
	nlh->nlmsg_len -= 2; /* the padding of the prefix */
	while (--nlh->nlmsg_len >= sizeof(*nlh))
		assert_int_equal(reports_get(nlh, &report), -EBADMSG);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(names_both_servers),
		cmocka_unit_test(only_a_handshake_is_a_success), cmocka_unit_test(refuses_what_is_incomplete) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
