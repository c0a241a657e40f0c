/* All commands. Each has its own file. */
#pragma once
#include "cli/command.h"

extern const struct command command_run, command_plan, command_status, command_drains, command_drain, command_undrain,
	command_wait, command_doctor, command_why, command_history, command_traffic, command_config, command_example,
	command_export, command_prepare, command_probe, command_reload, command_cleanup, command_completion, command_version,
	command_roll, command_check, command_take_over, command_hand_back, command_switch_step, command_run_checks,
	command_relay;

extern const struct command *const commands[]; /* in the order of `sluice --help`; NULL ends them */

/* Runs the command that argv[1] names. Returns the exit code of main(). */
int command_main(int argc, char **argv);
