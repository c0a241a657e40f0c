/* Decides by name which files are manifests, and how messages name them. */
#pragma once
#include "base/mem.h"

bool manifest_name_hidden(const char *name);  /* starts with a dot: skipped */
bool manifest_name_matches(const char *name); /* *.yaml, *.yml, *.json, *.YAML */
bool manifest_name_json(const char *name);    /* *.json */
bool manifest_name_yaml(const char *name);    /* *.yaml, *.yml */

char *manifest_path_shown(const char *dir, const char *rel); /* with escapes, so only for messages. owned: free() */
