/* Finds the program and the user as keepalived does. A wrapper must not start what keepalived has refused to run. */
#include "cli/export/machine_command.h"

#include "base/file.h"

#include <elf.h>
#include <grp.h>
#include <libgen.h>
#include <pwd.h>
#include <sys/stat.h>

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

static bool begins_with(const char *path, const char *magic)
{
	char head[SELFMAG + 1];

	return file_read(head, sizeof(head), "%s", path) > 0 && strncmp(head, magic, strlen(magic)) == 0;
}

/* Says which part of an absolute path another user than root can write; NULL: none. owned: free() */
static char *find_open_part(const char *path)
{
	CLEANUP(free_p) char *copy = xstrdup(path);
	struct stat st;

	for (char *at = copy; at[strspn(at, "/")]; at = dirname(at))
		if (stat(at, &st) < 0 || st.st_uid != 0 || (st.st_mode & S_IWOTH) || (st.st_gid != 0 && (st.st_mode & S_IWGRP)))
			return xfmt("root would run a program that another user can replace, by writing to %s", at);
	return NULL;
}

/* keepalived follows a link into another folder, and a script may look for its files there. */
static bool needs_target(const char *program, const char *target)
{
	CLEANUP(free_p) char *copy = xstrdup(program), *other = xstrdup(target), *folder = realpath(dirname(copy), NULL);

	return begins_with(target, "#!") && folder && strcmp(folder, dirname(other)) != 0;
}

const char *machine_resolve_command(struct lvs_command *command, struct arena *arena)
{
	CLEANUP(free_p) char *program = find_program(command->words[0]), *target = program ? realpath(program, NULL) : NULL;
	CLEANUP(free_p) char *flaw = NULL;
	const struct passwd *user = getpwnam(command->user ? command->user : LVS_SCRIPT_USER);
	const struct group *group = NULL;

	if (!user && !command->user)
		user = getpwuid(0);
	if (user)
		group = command->group ? getgrnam(command->group) : getgrgid(user->pw_gid);
	if (!group)
		return "its user or group does not exist, so keepalived does not run it: see script_user";
	if (!target)
		return "its program is missing, is not executable, or has a relative path";
	if (!begins_with(target, "#!") && !begins_with(target, ELFMAG))
		return "its program has no #! line, so keepalived may never have run it";
	flaw = find_open_part(program);
	if (!flaw)
		flaw = find_open_part(target);
	if (flaw && (user->pw_uid == 0 || group->gr_gid == 0))
		return arena_strdup(arena, flaw);
	command->words[0] = arena_strdup(arena, program);
	command->follows_link = needs_target(program, target);
	command->user = arena_strdup(arena, user->pw_name);
	command->group = arena_strdup(arena, group->gr_name);
	return NULL;
}
