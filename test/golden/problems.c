/* Prints the table of docs/reference/problems.md. */
#include "core/problem/catalogue.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *severity(enum problem_kind kind)
{
	return problem_is(kind, TRAIT_REFUSES) ? "error; connections fail" : problem_severity_word(kind);
}

int main(void)
{
	printf("| reason | severity | meaning | what to do |\n| --- | --- | --- | --- |\n");
	for (enum problem_kind first = 0; first < PROBLEM_KINDS; first++)
		for (enum problem_kind kind = first; kind < PROBLEM_KINDS; kind++) {
			const struct problem_info *info = problem_info(kind);
			char *files = problem_advice_for(kind, "", true);
			const bool differs = files && strcmp(files, info->advice) != 0;

			if (problem_first_of_reason(kind) == first)
				printf("| `%s` | %s | %s | %s%s%s |\n", info->reason, severity(kind), info->meaning,
				       info->advice, differs ? ". With files: " : "",
				       differs ? files : "");
			free(files);
		}
	return 0;
}
