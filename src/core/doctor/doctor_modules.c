/* Checks that the kernel has the modules that sluice needs, or can load them. */
#include "core/doctor/doctor.h"

#include "base/text.h"

#include <string.h>

static const char *state_word(enum module_state state)
{
	switch (state) {
	case MODULE_LOADED:
		return "loaded";
	case MODULE_BUILT_IN:
		return "built in";
	case MODULE_LOADABLE:
		return "loaded when needed";
	case MODULE_MISSING:
	case MODULE_UNKNOWN:
		break;
	}
	return "missing";
}

/* One line for all modules that are fine: "ip_vs, dummy loaded; nf_tables built in". */
static void add_modules_there(const struct host_info *host_info, struct findings *ret)
{
	const int last = host_info->no_modprobe ? MODULE_BUILT_IN : MODULE_LOADABLE;
	struct text text = { 0 };

	for (int state = MODULE_LOADED; state <= last; state++) {
		size_t n = 0;

		for (size_t i = 0; i < MODULE_COUNT; i++)
			if (host_info->modules[i].state == (enum module_state)state)
				text_add(&text, "%s%s", n++ ? ", " : text.n ? "; " : "", host_info->modules[i].name);
		if (n)
			text_add(&text, " %s", state_word((enum module_state)state));
	}
	if (text.n)
		findings_add(ret, DOCTOR_OK, xstrdup("modules"), xstrdup(text.s), NULL);
	text_fini(&text);
}

/* Takes entry. A sluice that serves has all that its options need. */
static void add_unloaded(const struct host_info *host_info, char *entry, const char *names, bool optional, struct findings *ret)
{
	const bool serves = host_info->sluice_runs && host_info->foreign.own_filter;

	findings_add(ret, optional || serves ? DOCTOR_WARNING : DOCTOR_PROBLEM, entry,
		     xstrdup("not loaded, and this kernel loads none on demand: kernel.modprobe is empty"),
		     xfmt("load %s at boot: by the machine configuration on Talos, and by /etc/modules-load.d elsewhere", names));
}

static void judge_module(const struct host_info *host_info, const struct host_info_module *module, struct findings *ret)
{
	const char *release = host_info->texts[TEXT_RELEASE] ? host_info->texts[TEXT_RELEASE] : "?";
	bool optional = strcmp(module->name, "nf_conntrack_netlink") == 0;
	char *entry = xfmt("module %s", module->name);

	if (module->state == MODULE_MISSING && optional)
		findings_add(ret, DOCTOR_WARNING, entry, xstrdup("this kernel does not have it"),
			     xstrdup("without it, connections get no second try, `sluice drains --holders` lists no clients, "
				     "and UDP clients that are older than their Service may not reach it"));
	else if (module->state == MODULE_MISSING)
		findings_add(ret, DOCTOR_PROBLEM, entry, xstrdup("this kernel does not have it"),
			     xstrdup("install the package with this kernel's modules, or boot a kernel that has it"));
	else if (module->state == MODULE_UNKNOWN)
		findings_add(ret, DOCTOR_WARNING, entry,
			     xfmt("not loaded, and /lib/modules/%s is missing, so it may not be available", release),
			     xfmt("on the node itself, outside any container: modprobe %s", module->name));
	else if (module->state == MODULE_LOADABLE && host_info_number(host_info, TEXT_MODULES_DISABLED))
		findings_add(ret, DOCTOR_PROBLEM, entry, xstrdup("not loaded, and cannot be: kernel.modules_disabled is 1"),
			     xfmt("add the line \"%s\" to /etc/modules-load.d/sluice.conf and reboot", module->name));
	else if (module->state == MODULE_LOADABLE && host_info->no_modprobe)
		add_unloaded(host_info, entry, module->name, optional, ret);
	else
		free(entry); /* add_modules_there() lists it */
}

void doctor_judge_modules(const struct host_info *host_info, struct findings *ret)
{
	add_modules_there(host_info, ret);
	for (size_t i = 0; i < MODULE_COUNT; i++)
		judge_module(host_info, &host_info->modules[i], ret);
	if (*host_info->unloaded_for_start)
		add_unloaded(host_info, xstrdup("modules of the packet filter"), host_info->unloaded_for_start, false, ret);
	if (*host_info->unloaded_for_features)
		add_unloaded(host_info, xstrdup("modules for hooks, the second try and direct routing"),
			     host_info->unloaded_for_features, true, ret);
	if (host_info->lacks_ftp_helper)
		findings_add(ret, DOCTOR_NOTE, xstrdup("FTP"),
			     xstrdup("a Service has port 21, but ip_vs_ftp is not loaded: passive transfers may fail"),
			     xstrdup("give the Service persistence (session affinity by ClientIP), or: modprobe ip_vs_ftp"));
}
