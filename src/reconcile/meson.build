reconcile = static_library('reconcile',
  'apply.c', 'healthz.c', 'node_facts.c', 'operator_drain.c', 'passive_check.c', 'read.c',
  'reconcile.c', 'start.c',
  'observer/cuts.c', 'observer/observer.c', 'observer/rounds.c', 'observer/scan.c', 'observer/walk.c',
  'address_use.c', 'bound_balancers.c', 'node_list.c', 'pass.c', 'timing.c', 'failures.c', 'problem_log.c', 'service_problems.c',
  'health/checks.c', 'health/detectors.c', 'health/ejections.c', 'health/first_check.c',
  'query/backend_state.c', 'query/metrics.c', 'query/trace.c', 'query/traffic.c', 'query/view.c',
  'query/dry_run.c', 'query/holders.c', 'query/own_addresses.c',
  include_directories: src)
