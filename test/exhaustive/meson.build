# All orders of events in a small world, one test for each exploration. Then the same with deliberate bugs in the source.
exhaustive_sources = files('check.c', 'clock.c', 'daemon.c', 'event.c', 'exhaustive.c', 'explore.c', 'kernel.c', 'look.c', 'mirror.c', 'source.c')
exhaustive = executable('exhaustive', exhaustive_sources, include_directories: test_inc, link_with: [core, base])
exhaustive_worlds = ['limit', 'restart-limit', 'restart-skips', 'hand-skips', 'hand-failures', 'pods-pair', 'own-limit-failures', 'own-limit-restart', 'operator-limit', 'unread-limit', 'unread-operator', 'unread-pods', 'operator-failures',
  'operator-restart', 'operator-skips', 'operator-pods', 'eject-limit', 'eject-failures', 'eject-restart']
# With a sanitizer every step takes seven to ten times as long, so only the ordinary build runs the large ones.
if get_option('b_sanitize') == 'none'
  exhaustive_worlds += ['clients', 'failures', 'skips', 'restart', 'hand', 'pods', 'pods-restart', 'own-limit', 'operator', 'unread']
  exhaustive_worlds += ['eject', 'eject-skips', 'eject-pods', 'backup', 'backup-limit', 'backup-failures', 'backup-restart']
endif
foreach name : exhaustive_worlds
  test(name, exhaustive, args: name, suite: 'exhaustive', timeout: 300)
endforeach
if get_option('b_sanitize') == 'none'
  test('mutants', files('mutants.sh'), args: meson.project_build_root(), depends: exhaustive, suite: 'mutants', timeout: 1800)
endif

# The same for a hook and two nodes, with the real reconciler on the fake kernel.
test('two-nodes', executable('two_nodes', 'two_nodes.c', include_directories: test_inc,
  link_with: [fake, reconcile, kernel, store, core, base], dependencies: [cmocka, jansson, libmnl]),
  args: get_option('b_sanitize') == 'none' ? '3' : '2', suite: 'exhaustive', timeout: 300)

test('node-address', executable('node_address', 'node_address.c', include_directories: test_inc,
  link_with: [play, fake, reconcile, kernel, store, core, base], dependencies: [libmnl]), suite: 'exhaustive', timeout: 300)
