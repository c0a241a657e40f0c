/* Keeps reconcile_given_up() across a restart, which does not bring these addresses back. */
#pragma once
#include "core/model/node_facts.h"

#define GIVEN_UP_FILE "given-up" /* in the run directory: one address in each line. It exists only while there are some */

struct reconcile;

struct given_up_file {
	const char *run_dir; /* borrowed */
	struct ips saved;    /* owned: free(saved.list.v) */
};
void given_up_file_load(struct given_up_file *file, struct reconcile *reconcile);
void given_up_file_save(struct given_up_file *file, const struct reconcile *reconcile); /* if they have changed */
