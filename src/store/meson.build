store = static_library('store',
  'checked_line.c', 'history_file.c', 'history_line.c', 'journal.c', 'journal_file.c', 'journal_line.c',
  'lasting_drains.c',
  include_directories: src)
