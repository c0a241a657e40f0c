twice.yaml: [is cut off
