# One page per command; `sluice help COMMAND` says the same in short.
scdoc = find_program('scdoc')
manual = []
foreach page : ['sluice', 'sluice-run', 'sluice-plan', 'sluice-status', 'sluice-drains', 'sluice-drain', 'sluice-undrain', 'sluice-wait', 'sluice-doctor', 'sluice-why', 'sluice-history', 'sluice-traffic', 'sluice-config', 'sluice-example', 'sluice-cleanup', 'sluice-completion',
  'sluice-export', 'sluice-prepare', 'sluice-probe', 'sluice-reload', 'sluice-roll', 'sluice-version']
  manual += custom_target(page + '.8', input: page + '.8.scd', output: page + '.8', capture: true,
    command: ['sh', '-c', '"$0" <"$1"', scdoc, '@INPUT@'], # `feed` needs meson 0.59
    build_by_default: true, install: true, install_dir: get_option('mandir') / 'man8')
endforeach
