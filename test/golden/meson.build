golden_daemon = executable('golden_daemon', 'daemon.c', 'scenes.c', include_directories: test_inc,
  link_with: [options, serve, source, kernel, decode, store, http, core, base],
  dependencies: [libuv, libmicrohttpd, libmnl, jansson, yaml, protobuf_c])
golden_metrics = executable('golden_metrics', 'metrics.c', include_directories: test_inc, link_with: [serve, http, core, base])
golden_annotations = executable('golden_annotations', 'annotations.c', include_directories: test_inc,
  link_with: [decode, core, base], dependencies: jansson)
golden_schema = executable('golden_schema', 'schema.c', include_directories: test_inc,
  link_with: [decode, core, base], dependencies: jansson)
golden_problems = executable('golden_problems', 'problems.c', include_directories: test_inc, link_with: [core, base])
if is_variable('sluice')
  test('golden', files('run'), args: [meson.project_build_root()],
    depends: [sluice, golden_daemon, golden_metrics, golden_annotations, golden_problems, golden_schema],
    suite: 'golden', timeout: 120)
  test('schema', files('schema.py'), args: [sluice], suite: 'golden', timeout: 120)
endif
