named.yaml: [is cut off
