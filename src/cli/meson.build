cli = static_library('cli', 'cleanup.c', 'client.c', 'command.c', 'completion.c', 'config.c', 'deferred.c', 'doctor.c', 'doctor_text.c',
  'drain.c', 'drains.c', 'example.c', 'history.c', 'history_file.c', 'names.c', 'plan.c', 'plan_text.c', 'run.c', 'screen.c', 'status.c', 'status_head.c', 'table.c', 'traffic.c', 'traffic_text.c', 'undrain.c', 'version.c', 'wait.c',
  'waiting.c', 'waiting_cluster.c', 'why.c', include_directories: src, dependencies: [libcurl, jansson, libuv])
