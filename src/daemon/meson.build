daemon = static_library('daemon',
  'checks.c', 'cleanup.c', 'incidents.c', 'instance.c', 'node_warnings.c', 'notices.c', 'notify.c', 'listeners.c', 'process.c', 'records.c', 'rollouts.c', 'run.c', 'sources.c',
  include_directories: src, dependencies: [libuv, libmicrohttpd, jansson])
