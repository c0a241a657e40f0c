rollout = static_library('rollout',
  'missed_nodes.c', 'hook_problems.c', 'hooks.c', 'local.c', 'peer_client.c', 'peer_server.c', 'question.c',
  'rollout.c', 'routes.c',
  include_directories: src, dependencies: [libuv, libmicrohttpd])
