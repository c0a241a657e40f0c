/* Combines the reports of all directors about one server. */
#include "core/drain/directors.h"

void director_part_fini(struct director_part *part)
{
	free(part->holds.list.v);
	free(part->lacks.list.v);
	free(part->announces.list.v);
	*part = (struct director_part){ 0 };
}

static bool serves_clients(const struct director_part *part)
{
	return part->holds.list.n || part->shares;
}

/* The first in that state, and of those one that serves clients, whose counts mean something; n: none. */
static size_t find(const struct director_report *reports, size_t n, unsigned state)
{
	size_t first = n;

	for (size_t i = 0; i < n; i++) {
		if (reports[i].state != state)
			continue;
		if (serves_clients(&reports[i].part))
			return i;
		if (first == n)
			first = i;
	}
	return first;
}

/* An address is on the card a moment before the director has taken its new role. */
static bool is_holder(const struct director_part *part, const struct ip *address)
{
	return ips_have(&part->holds, address) || (ips_have(&part->announces, address) && !ips_have(&part->lacks, address));
}

static bool has_holder(const struct director_report *reports, size_t n, const struct ip *address)
{
	for (size_t i = 0; i < n; i++)
		if (is_holder(&reports[i].part, address))
			return true;
	return false;
}

/* NULL: none. */
static const struct ip *find_without_holder(const struct director_report *reports, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		const struct ips *lacks = &reports[i].part.lacks;

		for (size_t k = 0; k < lacks->list.n; k++)
			if (!has_holder(reports, n, &lacks->list.v[k]))
				return &lacks->list.v[k];
	}
	return NULL;
}

static bool holds_all(const struct director_part *part)
{
	return part->holds.list.n && !part->lacks.list.n && !part->shares;
}

struct directors_verdict directors_judge(const struct director_report *reports, size_t n)
{
	const size_t busy = find(reports, n, REPORT_BUSY), silent = find(reports, n, REPORT_SILENT);
	const struct ip *unheld = find_without_holder(reports, n);

	if (busy < n)
		return (struct directors_verdict){ .kind = DIRECTORS_BUSY, .director = busy };
	if (silent < n && (unheld || !holds_all(&reports[0].part)))
		return (struct directors_verdict){ .kind = DIRECTORS_SILENT, .director = silent };
	if (unheld)
		return (struct directors_verdict){ .kind = DIRECTORS_NO_HOLDER, .address = *unheld };
	if (silent < n)
		return (struct directors_verdict){ .kind = DIRECTORS_DONE_WITHOUT, .director = silent };
	return (struct directors_verdict){ .kind = DIRECTORS_DONE, .director = find(reports, n, REPORT_DONE) };
}
