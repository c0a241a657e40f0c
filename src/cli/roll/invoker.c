/* Finds out whether sudo or doas has started this roll, and for whom.
 *
 * Both leave their variables to all descendants, also to those of a root shell, so the variables alone do not tell.
 * In any doubt, the answer is the one with fewer rights. */
#include "cli/roll/invoker.h"

#include "base/text.h"

#include <errno.h>
#include <fnmatch.h>
#include <grp.h>
#include <pwd.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#define SUDO_ARGUMENTS_MAX 4096 /* sudo cuts SUDO_COMMAND off there */

/* Shells differ about brackets, so here one pair matches any character, and several match any text. */
static bool may_match_roll(const char *pattern)
{
	const char *first = strchr(pattern, '['), *last = first ? strrchr(first, ']') : NULL;
	CLEANUP(free_p) char *wider = NULL;

	if (!last)
		return fnmatch(pattern, "roll", 0) == 0;
	wider = xfmt("%.*s%c%s", (int)(first - pattern), pattern, strchr(first, ']') == last ? '?' : '*', last + 1);
	return fnmatch(wider, "roll", 0) == 0;
}

/* A wrapper with an unquoted $@ splits its arguments into words, and expands each as a pattern of file names. */
static bool may_become_roll(const char *arguments)
{
	CLEANUP(free_p) char *copy = xstrdup(arguments);

	for (char *rest = copy; rest;)
		if (may_match_roll(strsep(&rest, " \t\n")))
			return true;
	return false;
}

/* "/bin/bash -c …", as with `sudo -i COMMAND`. A user who may do that may run anything. */
static bool is_shell_command(const char *line)
{
	const char *shell;
	bool found = false;

	while (!found && (shell = getusershell())) {
		CLEANUP(free_p) char *start = xfmt("%s -c ", shell);

		found = strncmp(line, start, strlen(start)) == 0;
	}
	endusershell();
	return found;
}

/* The arguments tell, not the program's path: that may be a wrapper, or a link that the user can change. */
static bool is_started_by_sudo(void)
{
	const char *line = getenv("SUDO_COMMAND");

	if (!line || is_shell_command(line))
		return false;
	return strlen(line) >= SUDO_ARGUMENTS_MAX || may_become_roll(line);
}

/* The first entry of a file in /proc/PID that begins with start; NULL: none. owned: free() */
static char *find_entry(pid_t pid, const char *name, char separator, const char *start)
{
	CLEANUP(free_p) char *path = xfmt("/proc/%d/%s", (int)pid, name), *entry = NULL;
	FILE *file = fopen(path, "re");
	bool found = false;
	size_t size = 0;

	if (!file)
		return NULL;
	while (!found && getdelim(&entry, &size, separator, file) > 0)
		found = strncmp(entry, start, strlen(start)) == 0;
	(void)fclose(file);
	return found ? TAKE(entry) : NULL;
}

/* It has our rights and doas's variable, but is not doas itself. */
static bool runs_under_doas(pid_t pid)
{
	CLEANUP(free_p) char *folder = xfmt("/proc/%d", (int)pid), *exe = xfmt("%s/exe", folder);
	CLEANUP(free_p) char *user = find_entry(pid, "environ", '\0', "DOAS_USER=");
	struct stat process, program;

	if (!user || stat(folder, &process) < 0 || process.st_uid != geteuid() || stat(exe, &program) < 0)
		return false;
	/* An upgrade by dpkg leaves the old doas with mode 0600. */
	return !(program.st_mode & S_ISUID) && (program.st_mode & S_IXUSR);
}

/* The text of `sh -c` or `bash -l -ec` is a script, and no argument that a wrapper splits. */
static bool has_roll_argument(pid_t pid)
{
	CLEANUP(free_p) char *path = xfmt("/proc/%d/cmdline", (int)pid), *word = NULL;
	FILE *file = fopen(path, "re");
	bool found = false, in_options = true, is_script = false;
	size_t size = 0;

	if (!file)
		return true;
	for (int i = 0; !found && getdelim(&word, &size, '\0', file) > 0; i++) {
		found = is_script ? strcmp(word, "roll") == 0 : may_become_roll(word);
		in_options = i == 0 || (in_options && word[0] == '-');
		is_script = i > 0 && in_options && fnmatch("-*c", word, 0) == 0;
	}
	(void)fclose(file);
	return found;
}

/* doas does not say what it has started, so look at the processes between it and us. Wrappers have our arguments. */
static bool is_started_by_doas(void)
{
	if (!getenv("DOAS_USER"))
		return false;
	for (pid_t pid = getppid(); runs_under_doas(pid);) {
		const bool is_wrapper = has_roll_argument(pid);
		CLEANUP(free_p) char *parent = find_entry(pid, "status", '\n', "PPid:");

		if (!parent || !runs_under_doas(pid)) /* it has just exited, so its cmdline was empty */
			break;
		if (!is_wrapper)
			return false;
		pid = (pid_t)strtol(parent + strlen("PPid:"), NULL, 10);
	}
	return true;
}

static int take_user(const char *tool, const char *variable, struct invoker *ret, struct err *err)
{
	const char *name = getenv(variable);
	const struct passwd *user = name ? getpwnam(name) : NULL;

	if (!user)
		return err_set(err, -ENOENT, "%s has started sluice, but %s names no user to run the command as", tool, variable);
	if (user->pw_uid == geteuid() || user->pw_uid == 0)
		return 0;
	if (ret->tool)
		return err_set(err, -EPERM, "both sudo and doas seem to have started sluice: use only one of them");
	if (geteuid() != 0)
		return err_set(err, -EPERM, "under %s, the command has to run as %s, and that takes root: leave out -u", tool,
			       name);
	*ret = (struct invoker){
		tool, xstrdup(user->pw_name), xstrdup(user->pw_dir), xstrdup(user->pw_shell), user->pw_uid, user->pw_gid,
	};
	return 0;
}

int invoker_find(struct invoker *ret, struct err *err)
{
	int r = 0;

	*ret = (struct invoker){ 0 };
	if (is_started_by_sudo())
		r = take_user("sudo", "SUDO_USER", ret, err);
	if (r == 0 && is_started_by_doas())
		r = take_user("doas", "DOAS_USER", ret, err);
	return r;
}

void invoker_fini(struct invoker *invoker)
{
	free(invoker->name);
	free(invoker->home);
	free(invoker->shell);
}

int invoker_become(const struct invoker *invoker, struct err *err)
{
	static const char *const stale[] = {
		"SUDO_COMMAND", "SUDO_USER", "SUDO_UID", "SUDO_GID", "SUDO_HOME", "DOAS_USER", "MAIL", "USERNAME",
	};

	if (!invoker->tool)
		return 0;
	if (initgroups(invoker->name, invoker->gid) < 0 || setresgid(invoker->gid, invoker->gid, invoker->gid) < 0 ||
	    setresuid(invoker->uid, invoker->uid, invoker->uid) < 0)
		return err_set(err, -errno, "cannot become %s: %m", invoker->name);
	for (size_t i = 0; i < ARRAY_SIZE(stale); i++)
		(void)unsetenv(stale[i]);
	if (setenv("HOME", invoker->home, 1) < 0 || setenv("SHELL", invoker->shell, 1) < 0 ||
	    setenv("USER", invoker->name, 1) < 0 || setenv("LOGNAME", invoker->name, 1) < 0)
		return err_set(err, -errno, "cannot set the environment of %s: %m", invoker->name);
	return 0;
}
