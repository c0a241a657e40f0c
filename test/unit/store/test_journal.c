#include "store/journal_line.h"
#include "store/checked_line.h"
#include "base/file.h"
#include "base/hash.h"
#include "base/text.h"
#include "core/wanted/filter_element.h"
#include "test/unit/support/unit.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>

static char *dir;

static int setup(void **state)
{
	dir = xstrdup("/tmp/sluice-journal.XXXXXX");
	return mkdtemp(dir) ? 0 : -1;
}

static int teardown(void **state)
{
	static const char *const names[] = { "journal", "journal.new", "journal.damaged", "journal.newer", "lock", "moved" };

	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		CLEANUP(free_p) char *path = xfmt("%s/%s", dir, names[i]);

		(void)unlink(path);
	}
	(void)rmdir(dir);
	free(dir);
	return 0;
}

static struct journal *opened(const char **ret_warning)
{
	static struct err warning;
	struct err err = { 0 };
	struct journal *j;

	if (journal_open(dir, &j, &warning, &err) < 0)
		fail_msg("%s", err.text);
	if (ret_warning)
		*ret_warning = warning.text;
	return j;
}

static void print(void *ctx, const struct journal_entry *e)
{
	char vs[VS_TEXT], rs[RS_TEXT];

	text_add(ctx, "%d %s %s%s %lld %lld %s;", (int)e->kind, e->vs.port ? vs_format(&e->vs, vs) : ip_format(&e->vs.ip, vs),
		 e->rs.port ? rs_format(&e->rs, rs) : "-", e->rs.second ? "/2" : "", (long long)e->since.ms, (long long)e->until.ms, e->service ? e->service : "");
}

static void expect(const struct journal *j, const char *text)
{
	struct text found = { 0 };

	journal_each(j, print, &found);
	assert_string_equal(text_str(&found), text);
	text_fini(&found);
}

static struct journal_entry vs_entry(const char *vs, const char *service)
{
	struct journal_entry e = { .kind = JOURNAL_VS, .vs = vs_of(vs), .since = MONO_NEVER, .until = MONO_NEVER };

	e.service = *service ? service : NULL;
	return e;
}

static void written(struct journal *j)
{
	struct err err = { 0 };

	if (journal_write(j, &err) < 0)
		fail_msg("%s", err.text);
}

static void remembers_over_a_restart(void **state)
{
	struct journal *j = opened(NULL);
	struct journal_entry vs = vs_entry("10.96.0.10:80/tcp", "default/web"), other = vs_entry("[fd00::1]:53/udp", "");
	struct journal_entry drain = { .kind = JOURNAL_DRAIN, .vs = vs.vs, .rs = rs_of("10.1.0.5:8080"), .since = { 123 }, .until = MONO_NEVER };
	struct journal_entry addr = { .kind = JOURNAL_ADDR, .vs.ip = vs.vs.ip, .since = MONO_NEVER, .until = MONO_NEVER };
	struct journal_entry second = drain; /* both entries of a server may drain */

	second.rs.second = 1;
	second.since.ms = 456;
	assert_false(journal_existed(j));
	assert_true(journal_adopting(j));
	journal_put(j, &vs);
	journal_put(j, &other);
	journal_put(j, &drain);
	journal_put(j, &second);
	journal_put(j, &addr);
	journal_drop(j, &other);
	journal_adopted(j);
	written(j);
	journal_close(j);
	j = opened(NULL);
	assert_true(journal_existed(j));
	assert_false(journal_adopting(j));
	expect(j, "0 10.96.0.10:80/tcp - -1 -1 default/web;2 10.96.0.10:80/tcp 10.1.0.5:8080 123 -1 ;2 10.96.0.10:80/tcp 10.1.0.5:8080/2 456 -1 ;1 10.96.0.10 - -1 -1 ;");
	journal_close(j);
}

/* Operator drains, with and without a Service, and the values of sysctls before the first change. */
static void remembers_what_people_said(void **state)
{
	struct journal *j = opened(NULL);
	struct journal_entry all = { .kind = JOURNAL_OPERATOR_DRAIN, .rs.ip = ip_of("fd00::5"), .since = { 100 }, .until = MONO_NEVER, .limited = true }, one = all;
	const struct journal_change *changes;
	size_t n;

	one.service = "default/web";
	one.rs = rs_of("10.1.0.5:8080");
	one.until.ms = 200;
	journal_put(j, &all);
	journal_put(j, &one);
	one.service = NULL;
	journal_put(j, &one);
	journal_drop(j, &one);
	journal_changed(j, "net/ipv4/ip_forward", "0", "1");
	journal_changed(j, "net/ipv4/ip_forward", "2", "3");
	written(j);
	journal_close(j);
	for (int times = 0; times < 2; times++) { /* first from appended lines, then from a rewritten file */
		j = opened(NULL);
		expect(j, "5 none - 100 -1 ;5 none 10.1.0.5:8080 100 200 default/web;");
		changes = journal_changes(j, &n);
		assert_int_equal(n, 1);
		assert_string_equal(changes[0].key, "net/ipv4/ip_forward");
		assert_string_equal(changes[0].was, "0");
		assert_string_equal(changes[0].is, "3");
		journal_close(j);
	}
}

static void what_was_not_written_is_not_remembered(void **state)
{
	struct journal *j = opened(NULL);
	struct journal_entry vs = vs_entry("10.96.0.10:80/tcp", "default/web");

	journal_put(j, &vs);
	journal_close(j);
	j = opened(NULL);
	expect(j, "");
	journal_close(j);
}

static void one_instance_by_the_lock(void **state)
{
	struct journal *j = opened(NULL), *second;
	struct err warning, err = { 0 };

	assert_int_equal(journal_open(dir, &second, &warning, &err), -EBUSY);
	assert_non_null(strstr(err.text, "another sluice is running"));
	journal_close(j);
}

static void append(const char *bytes, size_t n)
{
	CLEANUP(free_p) char *path = xfmt("%s/journal", dir);
	CLEANUP(close_p) int fd = open(path, O_WRONLY | O_APPEND);

	assert_int_equal(write(fd, bytes, n), n);
}

static void fill(void)
{
	struct journal *j = opened(NULL);
	struct journal_entry vs = vs_entry("10.96.0.10:80/tcp", "default/web");

	journal_put(j, &vs);
	written(j);
	journal_close(j);
}

static void a_torn_last_line_is_left_out(void **state)
{
	const char *warning;
	struct journal *j;

	fill();
	append("+vs 10.96.0.11:8", 16);
	j = opened(&warning);
	assert_string_equal(warning, "");
	expect(j, "0 10.96.0.10:80/tcp - -1 -1 default/web;");
	journal_close(j);
}

#define WEB "0 10.96.0.10:80/tcp - -1 -1 default/web;"
#define ORDER "5 none 10.1.0.5:8080 100 -1 ;"
#define ORDER_LINE "+hand 10.1.0.5:8080 - 100 -1 0"

static struct journal_entry order(const char *rs)
{
	return (struct journal_entry){ .kind = JOURNAL_OPERATOR_DRAIN, .rs = rs_of(rs), .since = { 100 }, .until = MONO_NEVER };
}

static void append_line(const char *line)
{
	struct text text = { 0 };

	checked_add(&text, line);
	append(text.s, text.n);
	text_fini(&text);
}

/* The start of a file of the run directory; "" if it is missing. Valid until the next call. */
static const char *content(const char *name)
{
	static char text[4096];

	(void)file_read(text, sizeof(text), "%s/%s", dir, name);
	return text;
}

static void good_lines_outlast_damage(void **state)
{
	static char endless[200000];
	static const struct {
		const char *bytes;
		size_t n;
	} damages[] = {
		{ "+vs 10.96.0.11:80/tcp - #00000000\n", 34 }, { "\n", 1 }, { "\0\0\n", 3 }, { "rubbish\n", 8 },
		{ endless, sizeof(endless) }, { "+unknown to this version", 0 },
	};
	const char *warning;
	struct journal *j;

	memset(endless, 'x', sizeof(endless) - 1);
	endless[sizeof(endless) - 1] = '\n';
	for (size_t i = 0; i < ARRAY_SIZE(damages); i++) {
		CLEANUP(free_p) char *before = NULL;

		fill();
		append_line("adopted");
		if (damages[i].n)
			append(damages[i].bytes, damages[i].n);
		else
			append_line(damages[i].bytes);
		append_line(ORDER_LINE);
		before = xstrdup(content("journal"));
		j = opened(&warning);
		assert_non_null(strstr(warning, "damaged"));
		assert_int_equal(journal_loss(j), JOURNAL_DAMAGED);
		assert_true(journal_existed(j) && journal_adopting(j));
		expect(j, WEB ORDER);
		assert_string_equal(content("journal.damaged"), before);
		journal_close(j);
	}
	j = opened(&warning);
	assert_string_equal(warning, "");
	expect(j, WEB ORDER);
	journal_close(j);
}

static void put(const char *text)
{
	CLEANUP(free_p) char *path = xfmt("%s/journal", dir);
	FILE *f = fopen(path, "w");

	assert_true(f && fputs(text, f) >= 0 && fclose(f) == 0);
}

/* Whichever byte is wrong, an operator drain is either there or reported as lost. */
static void no_damaged_byte_goes_unnoticed(void **state)
{
	CLEANUP(free_p) char *whole = NULL;

	fill();
	append_line(ORDER_LINE);
	whole = xstrdup(content("journal"));
	for (size_t i = 0; whole[i]; i++) {
		struct text found = { 0 };
		struct journal *j;

		whole[i] ^= 0x10;
		put(whole);
		whole[i] ^= 0x10;
		j = opened(NULL);
		journal_each(j, print, &found);
		assert_int_not_equal(journal_loss(j), JOURNAL_NO_LOSS);
		if (whole + i < strstr(whole, "\n" ORDER_LINE))
			assert_non_null(strstr(text_str(&found), ORDER));
		text_fini(&found);
		journal_close(j);
	}
}

static void a_newer_format_is_kept(void **state)
{
	CLEANUP(free_p) char *before = NULL, *in_the_way = xfmt("%s/journal.new", dir);
	const char *warning;
	struct journal *j;
	struct err err;

	put("sluice-journal 2 and whatever its header may have, which is long enough for the new journal to fit over it\n");
	append_line("+vs 10.96.0.10:80/tcp default/web");
	append_line(ORDER_LINE);
	before = xstrdup(content("journal"));
	assert_int_equal(mkdir(in_the_way, 0700), 0);
	assert_int_equal(journal_open(dir, &j, &err, &err), -EISDIR); /* and has not written over it */
	assert_int_equal(rmdir(in_the_way), 0);
	j = opened(&warning);
	assert_non_null(strstr(warning, "newer format"));
	assert_int_equal(journal_loss(j), JOURNAL_NEWER);
	expect(j, ORDER);
	journal_close(j);
	journal_close(opened(NULL));
	assert_string_equal(content("journal.newer"), before);
}

static void a_pipe_in_its_place_does_not_block(void **state)
{
	CLEANUP(free_p) char *path = xfmt("%s/journal", dir);
	struct journal *j;

	assert_int_equal(mkfifo(path, 0600), 0);
	j = opened(NULL);
	assert_int_equal(journal_loss(j), JOURNAL_DAMAGED);
	journal_close(j);
}

static void optional_lines_are_read_or_skipped(void **state)
{
	const struct journal_entry other = { .kind = JOURNAL_FAILING, .rs = rs_of("10.1.0.5:8080"), .service = "default/db" };
	struct journal *j = opened(NULL);
	const char *warning;

	assert_false(journal_has_verdicts(j));
	journal_begin_verdicts(j);
	journal_put(j, &other);
	journal_drop(j, &other);
	written(j);
	journal_close(j);
	assert_non_null(strstr(content("journal"), JOURNAL_OPTIONAL "wide-keys")); /* or 1.1.0 takes other programs' marks */
	append_line(JOURNAL_OPTIONAL "+failing 10.1.0.5:8080 default/web"); /* as 1.1.0 writes it */
	append_line(JOURNAL_OPTIONAL "+something of a later version");
	for (int times = 0; times < 2; times++) {
		j = opened(&warning);
		assert_string_equal(warning, "");
		assert_true(journal_has_verdicts(j));
		expect(j, "6 none 10.1.0.5:8080 -1 -1 default/web;");
		journal_close(j);
	}
}

static void take_only(void *ret, const struct journal_entry *e)
{
	*(struct journal_entry *)ret = *e;
}

static void a_policy_without_an_exposure_is_read(void **state)
{
	struct journal_entry e = { 0 };
	const char *warning;
	struct journal *j;

	journal_close(opened(NULL));
	append_line("+vs 10.96.0.10:80/tcp default/web 1 1 30000 60000");
	j = opened(&warning);
	assert_string_equal(warning, "");
	expect(j, "0 10.96.0.10:80/tcp - -1 -1 default/web;");
	journal_each(j, take_only, &e);
	assert_true(e.policy_known && e.policy.drains && !e.ranged);
	assert_int_equal(e.policy.until, UNTIL_IGNORE_TIME_WAIT);
	assert_int_equal(e.policy.limit_ms, 30000);
	assert_int_equal(e.policy.gone_limit_ms, 60000);
	assert_int_equal(e.exposure, EXPOSURE_LOCAL);
	journal_close(j);
}

static void marks_with_a_protocol_are_skipped_and_no_damage(void **state)
{
	struct journal_entry e = { 0 };
	const char *warning;
	char key[VS_TEXT];
	struct journal *j;

	journal_close(opened(NULL));
	append_line("+vs FWM:1543503873/tcp default/web 1 0 -1 60000 internal-mark 0");
	append_line("+drain FWM:1543503873/tcp 10.1.0.5:8080 123 -1 5e1f");
	append_line("+gone FWM:1543503873/tcp 123 60123");
	append_line("-vs FWM:1545601026/udp -");
	append_line("+vs FWM:1547698179/sctp default/signal 0 0 -1 60000 internal-mark 0");
	j = opened(&warning);
	assert_string_equal(warning, "");
	assert_int_equal(journal_loss(j), JOURNAL_NO_LOSS);
	expect(j, "");
	journal_close(j);

	append_line("+vs FWM:7/ipv6 default/voice 1 0 -1 60000 direct-ip 0"); /* a family is no protocol */
	j = opened(&warning);
	assert_string_equal(warning, "");
	journal_each(j, take_only, &e);
	assert_string_equal(vs_format(&e.vs, key), "FWM:7/ipv6");
	journal_close(j);
}

/* Long names make the file larger than 64 MiB with few lines. */
static void a_large_journal_is_read_whole(void **state)
{
	static char name[60000];
	struct journal_entry vs = vs_entry("10.96.0.10:1/tcp", "default/web");
	struct journal *j = opened(NULL);
	struct vs_keys keys = { 0 };

	vs.service = memset(name, 'n', sizeof(name) - 1);
	for (; vs.vs.port <= 1130; vs.vs.port++)
		journal_put(j, &vs);
	written(j);
	journal_close(j);
	assert_int_equal(journal_peek(dir, &j, NULL), 0);
	journal_keys(j, &keys);
	assert_int_equal(keys.list.n, 1130);
	free(keys.list.v);
	journal_close(j);
}

static void what_another_process_does_to_the_directory_is_undone(void **state)
{
	static const char *const deeds[] = {
		"rm journal", "rm lock", ": >journal", "mv journal moved", "mv journal moved && cp moved journal", "echo >>journal",
		"rm -r \"$PWD\"",
	};
	const struct journal_entry drained = order("10.1.0.5:8080");
	struct journal *j = opened(NULL), *second;
	struct err err;

	journal_put(j, &drained);
	written(j);
	for (size_t i = 0; i < ARRAY_SIZE(deeds); i++) {
		CLEANUP(free_p) char *command = xfmt("cd %s && %s", dir, deeds[i]);

		assert_int_equal(journal_restore(j, &err), 0);
		assert_int_equal(system(command), 0);
		assert_int_equal(journal_restore(j, &err), 1);
		assert_int_equal(journal_open(dir, &second, &err, &err), -EBUSY);
		assert_int_equal(journal_peek(dir, &second, &err), 0);
		assert_int_equal(journal_loss(second), JOURNAL_NO_LOSS);
		expect(second, ORDER);
		journal_close(second);
	}
	journal_close(j);
}

static void a_directory_that_another_sluice_has_taken_is_left_alone(void **state)
{
	CLEANUP(free_p) char *lock = xfmt("%s/lock", dir);
	const struct journal_entry drained = order("10.1.0.5:8080");
	struct journal *j = opened(NULL), *second;
	struct err err;

	assert_int_equal(unlink(lock), 0);
	second = opened(NULL);
	journal_put(j, &drained);
	assert_int_equal(journal_write(j, &err), -EBUSY);
	assert_int_equal(journal_restore(j, &err), -EBUSY);
	assert_false(journal_locked(j));
	assert_null(strstr(content("journal"), ORDER_LINE));
	journal_close(second);
	assert_int_equal(journal_restore(j, &err), 1);
	assert_non_null(strstr(content("journal"), ORDER_LINE));
	journal_close(j);
}

static void an_empty_file_is_damage(void **state)
{
	const char *warning;
	struct journal *j;

	put("");
	j = opened(&warning);
	assert_non_null(strstr(warning, "damaged"));
	assert_false(journal_existed(j));
	journal_close(j);
}

/* An intact journal from before the last boot: the kernel has forgotten everything in it. */
static void another_boot_means_none(void **state)
{
	static const char header[] = "sluice-journal 1 boot=00000000-0000-4000-8000-000000000000 netns=1";
	uint64_t hash = hash_bytes(HASH_START, header, strlen(header));
	CLEANUP(free_p) char *text = xfmt("%s #%08x\n", header, (unsigned)(uint32_t)(hash ^ hash >> 32));
	const char *warning;
	struct journal *j;

	put(text);
	j = opened(&warning);
	assert_string_equal(warning, "");
	assert_false(journal_existed(j));
	assert_true(journal_adopting(j));
	journal_close(j);
}

static void a_folder_in_its_place_is_moved_aside(void **state)
{
	CLEANUP(free_p) char *path = xfmt("%s/journal", dir), *aside = xfmt("%s/journal.not-ours", dir);
	const char *warning;
	struct journal *j;

	assert_int_equal(mkdir(path, 0700), 0);
	j = opened(&warning);
	assert_non_null(strstr(warning, "damaged"));
	assert_false(journal_existed(j));
	journal_close(j);
	assert_int_equal(rmdir(aside), 0);
}

static void removed_under_us_it_is_written_anew(void **state)
{
	CLEANUP(free_p) char *path = xfmt("%s/journal", dir);
	struct journal_entry vs = vs_entry("10.96.0.10:80/tcp", "default/web"), more = vs_entry("10.96.0.11:80/tcp", "default/db");
	struct journal *j = opened(NULL);

	journal_put(j, &vs);
	written(j);
	assert_int_equal(unlink(path), 0);
	journal_put(j, &more);
	written(j);
	journal_close(j);
	j = opened(NULL);
	expect(j, "0 10.96.0.10:80/tcp - -1 -1 default/web;0 10.96.0.11:80/tcp - -1 -1 default/db;");
	journal_close(j);
}

static void does_not_grow_with_churn(void **state)
{
	CLEANUP(free_p) char *path = xfmt("%s/journal", dir);
	struct journal *j = opened(NULL);
	struct journal_entry vs = vs_entry("10.96.0.10:80/tcp", "default/web");
	struct stat st;

	for (int i = 0; i < 20000; i++) {
		journal_put(j, &vs);
		journal_drop(j, &vs);
		written(j);
	}
	assert_int_equal(stat(path, &st), 0);
	assert_true(st.st_size < 200000);
	journal_close(j);
}

static off_t size_of_journal(void)
{
	CLEANUP(free_p) char *path = xfmt("%s/journal", dir);
	struct stat st;

	assert_int_equal(stat(path, &st), 0);
	return st.st_size;
}

/* On a full file system, no second file can be written beside it. */
static void shrinks_in_place_if_no_other_file_can_be_made(void **state)
{
	CLEANUP(free_p) char *in_the_way = xfmt("%s/journal.new", dir);
	struct journal_entry vs = vs_entry("10.96.0.11:80/tcp", "default/other");
	struct journal *j;
	off_t before;

	fill();
	j = opened(NULL);
	assert_int_equal(mkdir(in_the_way, 0700), 0);
	for (int i = 0; i < 600; i++) {
		journal_put(j, &vs);
		written(j);
		journal_drop(j, &vs);
		written(j);
	}
	assert_true(size_of_journal() < 60000);
	journal_put(j, &vs);
	written(j);
	journal_close(j);
	before = size_of_journal();
	j = opened(NULL);
	assert_true(size_of_journal() < before);
	expect(j, "0 10.96.0.10:80/tcp - -1 -1 default/web;0 10.96.0.11:80/tcp - -1 -1 default/other;");
	journal_close(j);
	assert_int_equal(rmdir(in_the_way), 0);
}

static void starts_on_a_full_file_system(void **state)
{
	struct journal_entry vs = vs_entry("10.96.0.11:80/tcp", "default/other");
	struct rlimit old, none;
	const char *warning;
	struct journal *j;
	struct err err;

	assert_int_equal(getrlimit(RLIMIT_FSIZE, &old), 0);
	none = (struct rlimit){ 4, old.rlim_max };
	(void)signal(SIGXFSZ, SIG_IGN);
	assert_int_equal(setrlimit(RLIMIT_FSIZE, &none), 0); /* a write is cut short, as on a full disk */
	j = opened(&warning);
	journal_put(j, &vs);
	assert_int_equal(journal_write(j, &err), -ENOSPC);
	assert_int_equal(setrlimit(RLIMIT_FSIZE, &old), 0);
	assert_non_null(strstr(warning, "No space left on device: make room there"));
	written(j);
	journal_close(j);
	j = opened(&warning);
	assert_string_equal(warning, "");
	expect(j, "0 10.96.0.11:80/tcp - -1 -1 default/other;");
	journal_close(j);
}

int main(void)
{
#define T(f) cmocka_unit_test_setup_teardown(f, setup, teardown)
	const struct CMUnitTest tests[] = {
		T(remembers_over_a_restart), T(remembers_what_people_said),
		T(what_was_not_written_is_not_remembered), T(one_instance_by_the_lock),
		T(a_torn_last_line_is_left_out), T(good_lines_outlast_damage), T(an_empty_file_is_damage), T(another_boot_means_none), T(a_folder_in_its_place_is_moved_aside),
		T(removed_under_us_it_is_written_anew), T(does_not_grow_with_churn),
		T(no_damaged_byte_goes_unnoticed), T(a_newer_format_is_kept), T(a_pipe_in_its_place_does_not_block),
		T(optional_lines_are_read_or_skipped), T(a_large_journal_is_read_whole),
		T(a_policy_without_an_exposure_is_read), T(marks_with_a_protocol_are_skipped_and_no_damage),
		T(what_another_process_does_to_the_directory_is_undone), T(a_directory_that_another_sluice_has_taken_is_left_alone),
		T(shrinks_in_place_if_no_other_file_can_be_made), T(starts_on_a_full_file_system),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
