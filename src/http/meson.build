http = static_library('http',
  'curl_loop.c', 'line_client.c', 'line_parser.c', 'port.c', 'probe_thread.c', 'response.c', 'server.c', 'sse.c',
  include_directories: src, dependencies: [libcurl, libuv, libmicrohttpd, dependency('threads')])
