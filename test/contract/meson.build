# The same tests of the kernel interface run against the fake kernel here, and with --real against the kernel of a VM.
if is_variable('kernel')
  contract = executable('contract', 'bind.c', 'contract.c', 'words.c', 'hand.c', 'ipvs.c', 'net.c', 'rounds.c',
    'flows.c', 'sessions.c', 'traffic.c', 'wire.c', include_directories: test_inc,
    link_with: [fake, vm_frame, kernel, core, base], dependencies: [libmnl, dependency('threads')])
  test('contract', contract, args: '-q', suite: 'contract', timeout: 120)
  test('contract-rounds', contract, args: 'rounds_', suite: ['contract', 'faults'], timeout: 120)
endif
