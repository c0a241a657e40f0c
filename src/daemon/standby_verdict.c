/* The rules, strongest first. docs/kubernetes.md has them as a table. */
#include "daemon/standby_verdict.h"

const char *standby_word(enum standby_reason reason)
{
	static const char *const words[] = {
#define X(id, word, text) word,
		STANDBY_REASONS(X)
#undef X
	};

	return words[reason];
}

const char *standby_text(enum standby_reason reason)
{
	static const char *const texts[] = {
#define X(id, word, text) text,
		STANDBY_REASONS(X)
#undef X
	};

	return texts[reason];
}

enum standby_reason standby_judge(const struct standby_facts *f)
{
	const struct kube_claims *claims = f->claims;
	const bool patient = f->alone_ms < STANDBY_PATIENCE_MS;
	bool given;

	if (f->at_work)
		return STANDBY_PROXY;
	if (claims && claims->back)
		return STANDBY_BACK;
	if (f->ours)
		return SERVE_AGAIN;
	if (!claims)
		return STANDBY_NO_ANSWER;
	given = claims->given || f->if_alone;
	if (*claims->claimant) /* a node that was given must not stay without a proxy if that kube-proxy never comes */
		return given && !patient ? SERVE_GIVEN : STANDBY_EXPECTED;
	if (given || claims->left_out)
		return SERVE_GIVEN;
	if (f->was_at_work)
		return STANDBY_NOT_GIVEN;
	return (f->rules || claims->unsure) && patient ? STANDBY_UNSURE : SERVE_ALONE;
}
