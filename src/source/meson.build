source = static_library('source',
  'files/file.c', 'files/inotify.c', 'files/manifests.c', 'files/name.c', 'files/parse.c', 'files/set.c', 'files/split.c',
  'files/last_good.c', 'files/lease.c', 'files/loader.c', 'files/parse_short.c', 'files/removals.c', 'files/good_text.c',
  'files/claims.c', 'files/harmful_edits.c', 'files/set_mistakes.c', 'files/stray.c', 'files/walk.c',
  'kube/access.c', 'kube/api.c', 'kube/api_queries.c', 'kube/burst.c', 'kube/claims.c', 'kube/claims_read.c', 'kube/discover.c',
  'kube/events.c', 'kube/http.c', 'kube/kubeconfig.c', 'kube/list_watch.c', 'kube/lookup.c', 'kube/messages.c',
  'kube/other_nodes.c', 'kube/query.c',
  include_directories: src, dependencies: [libuv, libcurl, jansson, meson.get_compiler('c').find_library('resolv')])
