/* Advice is plain text, also in JSON and the log. So a command is known by its program, at the start of a clause. */
#include "cli/wrap.h"

#include "base/printable.h"

#include <string.h>

static bool is_command(const char *text)
{
	static const char *const starts[] = {
		"firewall-cmd ", "ip addr ",    "ip link ", "ip route ",  "ip rule ", "ip xfrm ",  "ip -",
		"ip6tables",     "ipset ",      "iptables", "ipvsadm ",   "kubectl ", "modprobe ", "nft ",
		"rmmod ",        "sluice run ", "sysctl -", "systemctl ", "ufw ",
	};

	for (size_t i = 0; i < ARRAY_SIZE(starts); i++)
		if (strncmp(text, starts[i], strlen(starts[i])) == 0)
			return true;
	return false;
}

static bool ends_clause(char c)
{
	return c && strchr(",.:;?", c);
}

/* Up to the end of its clause, with that mark. */
static size_t command_length(const char *command)
{
	bool quoted = false;
	size_t n;

	for (n = 0; command[n]; n++) {
		if (command[n] == '\'')
			quoted = !quoted;
		if (!quoted && n && command[n] == ' ' && ends_clause(command[n - 1]) && command[n - 1] != ':')
			break;
	}
	return n;
}

/* Words between backticks count as one. */
static size_t word_length(const char *word)
{
	const size_t n = strcspn(word, " ");
	const char *open = memchr(word, '`', n), *close = open ? strchr(open + 1, '`') : NULL;

	return close ? (size_t)(close - word) + strcspn(close, " ") : n;
}

void wrap_sentence(struct text *ret, const char *sentence, size_t indent, size_t width)
{
	CLEANUP(free_p) char *safe = xstrdup(sentence);
	bool new_clause = true;
	size_t column = indent;

	printable_replace(safe, '?');
	sentence = safe;
	while (*(sentence += strspn(sentence, " "))) {
		const size_t n = new_clause && is_command(sentence) ? command_length(sentence) : word_length(sentence);

		if (column > indent && width && column + 1 + n > width) {
			text_add(ret, "\n%*s", (int)indent, "");
			column = indent;
		} else if (column > indent) {
			text_add(ret, " ");
			column++;
		}
		text_add_bytes(ret, sentence, n);
		new_clause = ends_clause(sentence[n - 1]);
		column += n;
		sentence += n;
	}
}
