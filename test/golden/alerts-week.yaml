# For `promtool test rules`. Apart from alerts.yaml, because a week in steps of a minute is slow.
rule_files: [../../deploy/alerts.yaml]
evaluation_interval: 1h
tests:
  - name: sluice has been dead for six days
    interval: 1h
    input_series:
      - { series: 'up{job="sluice", instance="a"}', values: "1 0x150" }
      - { series: 'sluice_build_info{job="sluice", instance="a"}', values: "1 stale" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="SluiceNodeDown", alertstate="firing"})
        eval_time: 6d
        exp_samples: [{ value: 1 }]
