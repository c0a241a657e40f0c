# Files that earlier commits wrote, and what today's readers return for them (README.md).
stored_replaced = ['file_read', 'state_file_read', 'keepalived_read_file', 'manifests_read_once', 'differences_of_edits']
test('stored', executable('stored', 'stored.c', 'objects.c', include_directories: test_inc, link_with: unit_libraries['cli'],
  link_args: '-Wl,--wrap=' + ',--wrap='.join(stored_replaced), dependencies: [jansson, yaml, protobuf_c, libmnl, libuv]),
  args: meson.current_source_dir(), suite: 'unit', timeout: 60)
