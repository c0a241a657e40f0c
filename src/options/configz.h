/* The options in use as JSON, for GET /configz and for the commands. */
#pragma once
#include "options/config.h"

/* {"kubeproxy.config.k8s.io": {…}, "sluice": {"ipvs-scheduler": "rr", …}}: under the keys of a KubeProxyConfiguration, and all under
 * their option names. free() it. */
char *configz_text(const struct config *config);
struct json_t *config_value(const struct config *config, const struct option_row *row); /* of one option; owned: json_decref() */
/* {"manifests": "/etc/sluice", …}: the flags of `run` that are in effect, each as the text that option_set() takes, or null if
 * that is not UTF-8. Paths are absolute, so that another process can use them. owned: json_decref() */
struct json_t *config_flags_json(const struct config *config);
