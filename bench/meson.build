# What it costs: bench/run, in a virtual machine. No test: figures are read by people.
bench_tap = shared_library('bench_tap', 'tap.c', dependencies: meson.get_compiler('c').find_library('dl', required: false))
executable('bench', 'bench.c', 'floor.c', 'peers.c', 'program.c', 'rows.c', 'table.c', 'world.c',
  include_directories: src, link_with: [kernel, core, base], dependencies: libmnl)
executable('bench_own', 'own.c', 'program.c', 'table.c', 'yes_kernel.c', include_directories: src,
  link_with: [daemon, options, reconcile, serve, source, kernel, decode, store, http, core, base], dependencies: [libuv, libmnl, libmicrohttpd, jansson, yaml])
executable('bench_wait', 'wait.c', 'program.c', 'table.c', 'yes_kernel.c', include_directories: src,
  link_with: [daemon, options, reconcile, serve, source, kernel, decode, store, http, core, base], dependencies: [libuv, libmnl, libmicrohttpd, jansson, yaml])
foreach name : ['api', 'change']
  executable('bench_' + name, name + '.c', 'api_rig.c', 'program.c', 'yes_kernel.c', include_directories: src,
    c_args: '-DAPI_SERVER="' + meson.project_source_root() / 'test/api/server.py' + '"',
    link_with: [daemon, options, reconcile, check, serve, source, kernel, decode, store, http, core, base],
    dependencies: [libuv, libmnl, libmicrohttpd, jansson, yaml, protobuf_c])
endforeach
executable('bench_checks', 'calls.c', 'checks.c', 'wire.c', include_directories: src, link_with: [check, http, core, base], dependencies: libuv)
executable('bench_rollout', 'rollout.c', include_directories: src, link_with: [rollout, serve, http, core, base], dependencies: [libuv, libmicrohttpd])
executable('queries', 'queries.c')
executable('bench_checkers', 'checkers.c', 'wire.c', include_directories: test_inc, link_with: [vm_frame, core, base], dependencies: threads)
