short.yaml: [is cut off
