options = static_library('options',
  'config.c', 'config_cluster.c', 'config_file.c', 'config_flags.c', 'config_gates.c', 'config_keys.c', 'config_watch.c',
  'configz.c', 'directors.c', 'environment_file.c', 'option.c', 'unit_file.c',
  include_directories: src, dependencies: [libuv, jansson])
