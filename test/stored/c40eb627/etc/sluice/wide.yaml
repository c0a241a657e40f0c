wide.yaml: [is cut off
