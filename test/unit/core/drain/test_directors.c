/* When a wait ends on several directors. */
#include "core/drain/directors.h"
#include "test/unit/support/unit.h"

#include <ctype.h>
#include <sys/socket.h>

/* One word for each director: "?" if it is silent; otherwise "." (done) or "!" (busy), and a letter for each address, which is a
 * capital if it holds that. "*": it shares addresses. "+": it has the address a, but knows nothing of the server there. */
static size_t parse(const char *text, struct director_report *ret)
{
	size_t n = 0;

	for (; *text; text++) {
		const struct ip ip = { AF_INET, { 203, 0, 113, (uint8_t)tolower(*text) } };

		if (*text == '?')
			ret[n++].state = REPORT_SILENT;
		else if (*text == '.' || *text == '!')
			ret[n++].state = *text == '.' ? REPORT_DONE : REPORT_BUSY;
		else if (*text == '*')
			ret[n - 1].part.shares = true;
		else if (*text == '+')
			ips_set(&ret[n - 1].part.announces, &(struct ip){ AF_INET, { 203, 0, 113, 'a' } }, true);
		else if (*text != ' ')
			ips_set(isupper(*text) ? &ret[n - 1].part.holds : &ret[n - 1].part.lacks, &ip, true);
	}
	return n;
}

static void roles_counts_and_silence_give_the_verdict(void **state)
{
	static const struct {
		const char *reports;
		unsigned kind;
		size_t decider; /* the director, or the letter of the address */
	} cases[] = {
		{ ".A .a", DIRECTORS_DONE, 0 },
		{ ".a .A", DIRECTORS_DONE, 1 },
		{ ".a !A", DIRECTORS_BUSY, 1 },
		{ "!a !A", DIRECTORS_BUSY, 1 }, /* the holder's count is shown */
		{ ".A !a", DIRECTORS_BUSY, 1 }, /* the standby has no drain */
		{ ".A !A", DIRECTORS_BUSY, 1 }, /* a split brain */
		{ ".a .a", DIRECTORS_NO_HOLDER, 'a' },
		{ ".Ab .aB", DIRECTORS_DONE, 0 },
		{ ".Ab !aB", DIRECTORS_BUSY, 1 },
		{ ".Ab .ab", DIRECTORS_NO_HOLDER, 'b' },
		{ ".A .ab", DIRECTORS_NO_HOLDER, 'b' },
		{ ".B+ .ab", DIRECTORS_DONE, 0 },
		{ ".a .a+", DIRECTORS_NO_HOLDER, 'a' },
		{ ".A ?", DIRECTORS_DONE_WITHOUT, 1 },
		{ ".AB ? .ab", DIRECTORS_DONE_WITHOUT, 1 },
		{ "!A ?", DIRECTORS_BUSY, 0 },
		{ ".a ?", DIRECTORS_SILENT, 1 },
		{ ".Ab ?", DIRECTORS_SILENT, 1 },
		{ ".A ? .ab", DIRECTORS_SILENT, 1 },
		{ ".a .A ?", DIRECTORS_SILENT, 2 },
		{ "? .A", DIRECTORS_SILENT, 0 },
		{ ". ?", DIRECTORS_SILENT, 1 }, /* it has no Service */
		{ ".A* ?", DIRECTORS_SILENT, 1 },
		{ ".* .* .*", DIRECTORS_DONE, 0 },
		{ ".* .* !*", DIRECTORS_BUSY, 2 },
		{ ".* ? .*", DIRECTORS_SILENT, 1 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct director_report reports[DIRECTORS_MAX] = { 0 };
		const size_t n = parse(cases[i].reports, reports);
		const struct directors_verdict verdict = directors_judge(reports, n);
		const size_t decider = verdict.kind == DIRECTORS_NO_HOLDER ? verdict.address.bytes[3] : verdict.director;

		for (size_t k = 0; k < n; k++)
			director_part_fini(&reports[k].part);
		if (verdict.kind != cases[i].kind || decider != cases[i].decider)
			fail_msg("\"%s\": verdict %u by %zu", cases[i].reports, verdict.kind, decider);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(roles_counts_and_silence_give_the_verdict) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
