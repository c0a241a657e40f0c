daemon = static_library('daemon',
  'calico_wait.c', 'checks.c', 'cleanup.c', 'connection_sync.c', 'history_saver.c', 'instance.c', 'kube_events.c', 'listeners.c',
  'node_settings.c', 'problem_sources.c', 'process.c', 'rollouts.c', 'run.c', 'run_dir.c', 'sd_notify.c',
  'second_try.c', 'sources.c', 'status_line.c', 'capabilities.c', 'optional_features.c', 'large_requests.c', 'dns_timeout.c',
  include_directories: src, dependencies: [libuv, libmicrohttpd, jansson])
