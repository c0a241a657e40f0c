base = static_library('base',
  'arena.c', 'cidr.c', 'descriptors.c', 'err.c', 'file.c', 'ip.c', 'ip_sort.c', 'log.c', 'log_backlog.c', 'map.c', 'mem.c',
  'mono.c', 'near_ip.c', 'near_word.c', 'printable.c', 'sockaddr.c', 'state_file.c', 'text.c',
  include_directories: src)
