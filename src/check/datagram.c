/* The datagrams of the checks dns and udp. DNS messages are those of RFC 1035, section 4.1.
 *
 * A plain `dns` asks whether the server itself lives, so its query must not go to an upstream. dnsmasq and CoreDNS forward a
 * query even if it does not ask for recursion, and there is none that all servers keep to themselves:
 *
 *                                        BIND, Unbound, Knot   dnsmasq, PowerDNS Recursor   CoreDNS with `forward`
 *   id.server, TXT, class CH (RFC 4892)  respond               respond                      forwards
 *   no question                          respond               drop                         responds
 *
 * So the first is sent, and the second only if that stays without a response. */
#include "check/datagram.h"

#include <stdio.h>
#include <string.h>

#define DNS_HEAD 12
#define DNS_IS_RESPONSE 0x80 /* in byte 2 */
#define DNS_RECURSE 0x01     /* in byte 2 */
#define DNS_RCODE 0x0f       /* in byte 3 */
#define DNS_CLASS_IN 1
#define DNS_CLASS_CH 3
#define DNS_SOA 6 /* also the type of a check that names none */
#define DNS_TXT 16

static uint8_t *put16(uint8_t *at, uint16_t value)
{
	at[0] = (uint8_t)(value >> 8);
	at[1] = (uint8_t)value;
	return at + 2;
}

static uint8_t *put_head(uint8_t *at, uint16_t id, uint8_t flags, uint8_t questions)
{
	const uint8_t head[DNS_HEAD] = { (uint8_t)(id >> 8), (uint8_t)id, flags, 0, 0, questions };

	return mempcpy(at, head, sizeof(head));
}

static uint8_t *put_question(uint8_t *at, const char *name, uint16_t type, uint16_t class)
{
	for (const char *label = name; *label && *label != '.';) {
		size_t n = strcspn(label, ".");

		*at++ = (uint8_t)n;
		at = mempcpy(at, label, n);
		label += n + (label[n] == '.');
	}
	*at++ = 0;
	return put16(put16(at, type), class);
}

bool datagram_has_second(const struct check *check)
{
	return check_request(check) == REQUEST_DNS && !*check->host && check->dns_type == DNS_SOA;
}

size_t datagram_second_request(uint16_t id, uint8_t ret[CHECK_PAYLOAD_MAX])
{
	return (size_t)(put_head(ret, id, 0, 0) - ret);
}

size_t datagram_request(const struct check *check, uint16_t id, uint8_t ret[CHECK_PAYLOAD_MAX])
{
	if (check_request(check) != REQUEST_DNS)
		return check_payload(check, ret);
	if (datagram_has_second(check))
		return (size_t)(put_question(put_head(ret, id, 0, 1), "id.server", DNS_TXT, DNS_CLASS_CH) - ret);
	return (size_t)(put_question(put_head(ret, id, DNS_RECURSE, 1), check->host, check->dns_type, DNS_CLASS_IN) - ret);
}

static enum datagram_verdict say(bool passes, const char *text, char ret[DATAGRAM_SAYS])
{
	(void)snprintf(ret, DATAGRAM_SAYS, "%s", text);
	return passes ? DATAGRAM_PASSES : DATAGRAM_FAILS;
}

/* Only the head counts: a server that refuses a query need not repeat the question. */
static enum datagram_verdict dns_judge(const struct check *check, uint16_t id, const uint8_t *bytes, size_t n,
				       char ret[DATAGRAM_SAYS])
{
	static const char *const words[] = { "NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED" };
	char number[16];
	unsigned code;

	if (n < DNS_HEAD || !(bytes[2] & DNS_IS_RESPONSE))
		return say(false, "the response is not DNS", ret);
	if ((bytes[0] << 8 | bytes[1]) != id)
		return DATAGRAM_STRAY;
	if (!*check->host) /* we chose the question, and the server may well refuse it */
		return say(true, "responded", ret);
	code = bytes[3] & DNS_RCODE;
	(void)snprintf(number, sizeof(number), "RCODE %u", code);
	return say(code == 0, code < ARRAY_SIZE(words) ? words[code] : number, ret);
}

enum datagram_verdict datagram_judge(const struct check *check, uint16_t id, const uint8_t *bytes, size_t n,
				     char ret_says[DATAGRAM_SAYS])
{
	const char *lacks;

	if (check_request(check) == REQUEST_DNS)
		return dns_judge(check, id, bytes, n, ret_says);
	lacks = check_response_lacks(check, bytes, n);
	if (!lacks)
		return say(true, "responded", ret_says);
	(void)snprintf(ret_says, DATAGRAM_SAYS, "a response without %s", lacks);
	return DATAGRAM_FAILS;
}
