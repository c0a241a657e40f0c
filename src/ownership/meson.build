ownership = static_library('ownership',
  'machine.c', 'proxy_probe.c', 'saved_state.c', 'supervisor.c', 'watch_file.c',
  include_directories: src, dependencies: [jansson, libuv])
