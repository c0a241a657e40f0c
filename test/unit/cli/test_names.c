#include "test/unit/support/unit.h"

#include "cli/names.h"
#include "store/journal.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

static void put(struct journal *journal, enum journal_kind kind, const char *vs, const char *service)
{
	struct journal_entry e = { .kind = kind, .vs = vs_of(vs), .service = service, .since = MONO_NEVER, .until = MONO_NEVER };

	if (kind == JOURNAL_ADDR)
		e.vs = (struct vs_key){ .ip = e.vs.ip };
	journal_put(journal, &e);
}

static void expect(const char *dir, const char *command, const char *prefix, const char *names)
{
	struct text text = { 0 };

	names_offer(command, prefix, dir, &text);
	assert_string_equal(text_str(&text), names);
	text_fini(&text);
}

static void a_command_is_offered_what_it_takes(void **state)
{
	char dir[] = "/tmp/sluice-names.XXXXXX";
	struct journal *journal;
	struct err err;

	(void)state;
	assert_non_null(mkdtemp(dir));
	expect(dir, "status", "", "");
	assert_int_equal(journal_open(dir, &journal, &err, &err), 0);
	put(journal, JOURNAL_VS, "10.96.0.10:80/tcp", "default/web");
	put(journal, JOURNAL_VS, "10.96.0.10:443/tcp", "default/web");
	put(journal, JOURNAL_VS, "10.96.0.11:80/tcp", "default/api");
	put(journal, JOURNAL_VS, "10.96.0.12:80/tcp", "other/web");
	put(journal, JOURNAL_ADDR, "10.96.0.10:80/tcp", NULL);
	assert_int_equal(journal_write(journal, &err), 0);
	expect(dir, "status", "", "10.96.0.10\ndefault/api\ndefault/web\nother/web\n");
	expect(dir, "history", "default/w", "default/web\n");
	expect(dir, "why", "", "10.96.0.10\ndefault/api\ndefault/web\nother/web\n");
	expect(dir, "service", "", "default/api\ndefault/web\nother/web\n");
	expect(dir, "roll", "a", "api\n");
	expect(dir, "config", "", "");
	journal_close(journal);
	for (size_t i = 0; i < 2; i++) {
		CLEANUP(free_p) char *path = xfmt("%s/%s", dir, i ? "lock" : "journal");

		(void)unlink(path);
	}
	assert_int_equal(rmdir(dir), 0);
}

static void a_stopped_daemon_does_not_hang_the_shell(void **state)
{
	char dir[] = "/tmp/sluice-names.XXXXXX";
	CLEANUP(close_p) int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	const struct mono began = mono_now();

	assert_non_null(mkdtemp(dir));
	(void)snprintf(address.sun_path, sizeof(address.sun_path), "%s/sluice.sock", dir);
	assert_int_equal(bind(fd, (struct sockaddr *)&address, sizeof(address)), 0);
	assert_int_equal(listen(fd, 1), 0);
	expect(dir, "drain", "web", "");
	assert_true(mono_now().ms - began.ms < 10000); /* commands wait for 30 s */
	assert_int_equal(unlink(address.sun_path), 0);
	assert_int_equal(rmdir(dir), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_command_is_offered_what_it_takes),
		cmocka_unit_test(a_stopped_daemon_does_not_hang_the_shell),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
