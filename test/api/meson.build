# The source of the Kubernetes API against a test server with faults, on loopback.
foreach name : ['api', 'access', 'other_nodes']
  exe = executable(name, name + '.c', 'world.c', include_directories: test_inc, link_with: [source, decode, http, core, base],
    dependencies: [cmocka, libuv, jansson, yaml])
  env = ['API_SERVER=' + meson.current_source_dir() / 'server.py']
  test(name, exe, suite: 'api', protocol: 'exitcode', timeout: 240, env: env)
  test(name + '-http2', exe, suite: 'api', protocol: 'exitcode', timeout: 240, env: env + ['API_HTTP2=1'])
endforeach

# Its transport against single frames of HTTP/2.
exe = executable('http2', 'http2.c', 'world.c', include_directories: test_inc, link_with: [source, decode, http, core, base],
  dependencies: [cmocka, libuv, jansson, yaml])
test('http2', exe, suite: 'api', protocol: 'exitcode', timeout: 240,
  env: ['API_SERVER=' + meson.current_source_dir() / 'frames.py'])
