cli = static_library('cli',
  'backends.c', 'client.c', 'command.c', 'deferred.c', 'doctor_text.c', 'names.c', 'plan_text.c', 'saved_history.c', 'screen.c',
  'draft.c', 'export_text.c', 'status_head.c', 'table.c', 'traffic_text.c', 'waiting.c', 'waiting_cluster.c', 'wrap.c',
  'export_losses.c', 'keepalived_conf.c', 'remaining.c', 'daemon_options.c',
  'cmd/cleanup.c', 'cmd/completion.c', 'cmd/config.c', 'cmd/doctor.c', 'cmd/drain.c', 'cmd/drains.c', 'cmd/example.c',
  'cmd/history.c', 'cmd/plan.c', 'cmd/run.c', 'cmd/status.c', 'cmd/traffic.c', 'cmd/undrain.c', 'cmd/version.c',
  'cmd/export.c', 'cmd/prepare.c', 'cmd/probe.c', 'cmd/reload.c', 'cmd/wait.c', 'cmd/why.c',
  'cmd/commands.c',
  include_directories: src, dependencies: [libcurl, jansson, libuv, meson.get_compiler('c').find_library('resolv')])
