/* Checks the list of directors, and finds this one in it. */
#include "options/directors.h"

#include "base/sockaddr.h"

#include <errno.h>
#include <ifaddrs.h>
#include <stdio.h>
#include <strings.h>

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"

bool director_name_valid(const char *name)
{
	struct ip ip;

	if (ip_parse(name, &ip) == 0)
		return true;
	return *name && *name != '-' && strlen(name) < DIRECTOR_NAME_TEXT && !name[strspn(name, NAME_CHARACTERS)];
}

/* "lb1" is also "lb1.example.com". */
static bool is_same_host(const char *a, const char *b)
{
	const size_t n = strlen(a) < strlen(b) ? strlen(a) : strlen(b);
	const char *rest = a[n] ? a + n : b + n;

	return strncasecmp(a, b, n) == 0 && (!*rest || (*rest == '.' && !memchr(a, '.', n)));
}

static bool is_own_address(const char *name)
{
	struct ifaddrs *all;
	bool found = false;
	struct ip ip;

	if (ip_parse(name, &ip) < 0 || getifaddrs(&all) < 0)
		return false;
	for (const struct ifaddrs *each = all; each && !found; each = each->ifa_next) {
		const struct ip own = sockaddr_to_ip(each->ifa_addr);

		found = ip_equal(&own, &ip);
	}
	freeifaddrs(all);
	return found;
}

bool director_name_means(const char *theirs, const char *ours, bool own)
{
	return is_same_host(theirs, ours) || (own && is_own_address(theirs));
}

static int add_name(struct director_names *names, const char *name, const char *node, struct err *err)
{
	const bool is_node = is_same_host(name, node);

	if (!director_name_valid(name))
		return err_set(err, -EINVAL,
			       "\"%s\" is not a host name or address: write the list like lb1,lb2, without blanks. "
			       "A user or a port belongs in ssh's configuration",
			       name);
	for (size_t i = 0; i < names->n; i++)
		if (strcasecmp(names->v[i], name) == 0 || (is_node && i == 0 && *names->v[0]))
			return err_set(err, -EINVAL, "%s is in the list twice", name);
	if (!is_node && is_own_address(name))
		return err_set(err, -EINVAL, "%s is this director: list it by its name, %s", name, node);
	if (!is_node && names->n == DIRECTORS_MAX)
		return err_set(err, -EINVAL, "at most %d directors can be listed", DIRECTORS_MAX);
	(void)snprintf(names->v[is_node ? 0 : names->n++], DIRECTOR_NAME_TEXT, "%s", name);
	return 0;
}

int director_names_parse(const char *text, const char *node, struct director_names *ret, struct err *err)
{
	CLEANUP(free_p) char *copy = xstrdup(text);

	*ret = (struct director_names){ .n = 1 };
	for (char *rest = copy; rest;) {
		const int r = add_name(ret, strsep(&rest, ","), node, err);

		if (r < 0)
			return r;
	}
	if (!*ret->v[0])
		return err_set(err, -EINVAL,
			       "the list has to include this director, whose name is %s. If it has another name "
			       "there, give that with --hostname-override",
			       node);
	return 0;
}
