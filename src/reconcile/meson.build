reconcile = static_library('reconcile',
  'answers.c', 'apply.c', 'checked_line.c', 'checks.c', 'traffic.c', 'facts.c', 'operator.c', 'health.c', 'journal.c', 'journal_line.c', 'measure.c', 'planner.c', 'problems.c', 'reconcile.c', 'record_file.c', 'record_line.c', 'report.c',
  'read.c', 'read_flows.c', 'start.c', 'history.c', 'troubles.c', 'uses.c', 'ways.c',
  include_directories: src)
