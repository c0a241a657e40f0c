/* A scenario that is being played: its lines, run one by one against a world. */
#pragma once
#include "core/health/director_fitness.h"
#include "scenario/world.h"

#define WORDS_MAX 64

struct script_line {
	char *text;
	int number;
};
struct script {
	char *path;
	VEC(struct script_line) lines; /* without comments and empty lines */
	char *no_fault;                /* reason not to play it with extra faults; NULL: none */
};
MUST_CHECK int script_read(const char *path, struct script *ret, struct err *err);
void script_fini(struct script *script);

/* A fault in addition to those of the scenario. */
struct play_fault {
	bool on;
	enum fake_fault fault;
	size_t n; /* number of the operation from the start, the first is 1 */
	int code;
	bool intruder; /* no fault: instead a client connects to every served key just before operation n */
};

/* A statement that runs at an operation ("at rs-zero connect …"). */
struct play_trap {
	enum op_kind kind; /* 0: a read */
	char *statement;
};

struct play {
	struct world w;
	const struct script *script;
	struct play_fault fault;
	bool faulted;               /* an extra fault happened: expectations are skipped, and actions wait until they are possible */
	bool impatient;             /* actions that are not possible are skipped at once */
	VEC(char *) allowed;        /* cuts that the scenario expects */
	VEC(struct play_trap) traps;
	bool trapped;               /* in a trap: the clock must not move */
	VEC(char *) foreign;        /* virtual servers of other programs: their real servers are not checked */
	bool settling;              /* all lines were played */
	bool was_time;              /* the previous statement moved the clock: "these operations" continue */
	size_t ops;                 /* operations so far, over all restarts */
	size_t intruders;
	struct learning learning;   /* as the daemon keeps it, also across a restart */
	struct text failure;        /* empty: no failure */
	const struct script_line *line;
};

/* Plays the whole scenario. True: passed. ret_end (may be NULL; owned): the kernel's state at
 * the end; ret_ops may be NULL. */
bool play(struct play *p, const struct script *script, const struct play_fault *fault, const char *tmp_dir, char **ret_end,
	  size_t *ret_ops);
void play_fini(struct play *p);

bool play_fail(struct play *p, const char *fmt, ...) PRINTF(2, 3); /* returns false */
bool play_statement(struct play *p, const char *text);
bool play_expect(struct play *p, char **words, size_t n); /* expect.c */
bool play_check_end(struct play *p);                      /* check.c: checks after every scenario */
bool play_check_problems(struct play *p); /* oracle.c; call it when nothing is due */
bool play_check_wrongs(struct play *p);

/* words.c: converts words of the scenario to values; false: failure is set. */
size_t words_split(char *text, char **words);
bool word_vs(struct play *p, const char *word, struct vs_key *ret);
bool word_rs(struct play *p, const char *word, struct rs_key *ret);
bool word_ip(struct play *p, const char *word, struct ip *ret);
bool word_number(struct play *p, const char *word, int64_t *ret);
bool word_span(struct play *p, const char *word, int64_t *ret_ms);
bool word_code(struct play *p, const char *word, int *ret);
bool word_kind(const char *word, enum op_kind *ret);
const char *code_word(int code);
bool word_is(const char *word, const char *is); /* false if word is NULL */
/* Index of the word, or n if it is missing. */
size_t word_find(char **words, size_t n, const char *is);
