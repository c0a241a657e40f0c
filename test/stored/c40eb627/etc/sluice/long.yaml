long.yaml: [is cut off
