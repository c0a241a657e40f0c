test('cluster-refusals', files('refusals'), suite: 'golden')
