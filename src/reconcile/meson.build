reconcile = static_library('reconcile',
  'apply.c', 'healthz.c', 'node_facts.c', 'operator_drain.c', 'passive_check.c', 'read.c',
  'read_conntrack.c', 'reconcile.c', 'start.c',
  'clients_keepalives.c', 'clients_notices.c', 'clients_vanished.c',
  'address_use.c', 'new_addresses.c', 'pass.c', 'timing.c', 'failures.c', 'problem_log.c', 'service_problems.c',
  'health/checks.c', 'health/detectors.c', 'health/ejections.c', 'health/first_check.c',
  'query/backend_state.c', 'query/metrics.c', 'query/trace.c', 'query/traffic.c', 'query/view.c',
  'query/dry_run.c', 'query/own_addresses.c',
  include_directories: src)
