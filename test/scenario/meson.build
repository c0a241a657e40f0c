# Decisions over time on the fake kernel: scenarios (*.sc, see README.md), played as written and with one extra fault at a time.
if is_variable('kernel') and is_variable('reconcile')
  play = static_library('play', 'play.c', 'script.c', 'statement.c', 'statement_hand.c', 'statement_source.c', 'expect.c', 'expect_view.c', 'check.c', 'oracle.c', 'words.c', 'suite.c', 'world.c',
    'network.c',
    include_directories: test_inc)
  foreach name : ['scenario', 'fault', 'storm']
    exe = executable(name, name + '.c', include_directories: test_inc,
      link_with: [play, fake, reconcile, kernel, store, core, base], dependencies: [libmnl])
    test(name, exe, args: meson.current_source_dir(),
      suite: name != 'scenario' ? ['scenario', 'faults'] : 'scenario', timeout: 300)
    if name == 'scenario' and get_option('b_sanitize') == 'none'
      test('verdict-mutants', files('mutants.sh'), args: meson.project_build_root(), depends: exe, suite: 'mutants',
        timeout: 600)
    endif
  endforeach
endif
