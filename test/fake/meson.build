# The fake kernel: a model behind the interface of kernel/kernel.h, for scenarios and unit tests.
fake = static_library('fake', 'fake_kernel.c', 'fake_table.c', 'fake_conn.c', 'fake_fault.c', 'fake_watch.c', 'fake_hand.c',
  'fake_template.c', 'fake_wire.c',
  include_directories: test_inc)
