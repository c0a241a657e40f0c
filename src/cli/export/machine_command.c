/* Finds the program and the user as keepalived does. A wrapper must not start what keepalived has refused to run. */
#include "cli/export/machine_command.h"

#include "base/file.h"

#include <elf.h>
#include <grp.h>
#include <libgen.h>
#include <pwd.h>
#include <sys/stat.h>

#define USUAL_USER "keepalived_script"

static bool is_program(const char *path)
{
	struct stat st;

	return stat(path, &st) == 0 && S_ISREG(st.st_mode) && (st.st_mode & 0111);
}

/* NULL: there is none. owned: free() */
static char *find_program(const char *word)
{
	char folders[] = SCRIPT_PATH;

	if (strchr(word, '/'))
		return *word == '/' && is_program(word) ? xstrdup(word) : NULL;
	for (char *rest = folders; rest;) {
		CLEANUP(free_p) char *path = xfmt("%s/%s", strsep(&rest, ":"), word);

		if (is_program(path))
			return TAKE(path);
	}
	return NULL;
}

static bool kernel_can_start(const char *path)
{
	char head[SELFMAG + 1];

	return file_read(head, sizeof(head), "%s", path) > 0 && (strncmp(head, "#!", 2) == 0 || strcmp(head, ELFMAG) == 0);
}

/* With all folders above it. path: absolute; NULL is not. */
static bool is_only_roots(const char *path)
{
	CLEANUP(free_p) char *copy = path ? xstrdup(path) : NULL;
	struct stat st;

	for (char *at = copy; at && stat(at, &st) == 0; at = dirname(at)) {
		if (st.st_uid != 0 || (st.st_mode & S_IWOTH) || (st.st_gid != 0 && (st.st_mode & S_IWGRP)))
			return false;
		if (!at[strspn(at, "/")])
			return true;
	}
	return false;
}

const char *machine_resolve_command(struct lvs_command *command, struct arena *arena)
{
	CLEANUP(free_p) char *program = find_program(command->words[0]), *target = NULL;
	const struct passwd *user = getpwnam(command->user ? command->user : USUAL_USER);
	const struct group *group = NULL;

	if (!user && !command->user)
		user = getpwuid(0);
	if (user)
		group = command->group ? getgrnam(command->group) : getgrgid(user->pw_gid);
	if (!group)
		return "its user or group does not exist";
	if (!program)
		return "its program is missing, is not executable, or has a relative path";
	if (!kernel_can_start(program))
		return "its program has no #! line, so keepalived may never have run it";
	target = realpath(program, NULL);
	if ((user->pw_uid == 0 || group->gr_gid == 0) && !(is_only_roots(program) && is_only_roots(target)))
		return "root would run a program that another user can replace";
	command->words[0] = arena_strdup(arena, program);
	command->user = arena_strdup(arena, user->pw_name);
	command->group = arena_strdup(arena, group->gr_name);
	return NULL;
}
