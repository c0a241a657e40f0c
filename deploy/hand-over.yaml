# Returns one node to kube-proxy: runs `sluice cleanup --hand-over` there until it succeeds, once kube-proxy has its rules.
# Replace NODE with the node's name, and registry.example with your registry. docs/migration.md has the commands for all nodes.
apiVersion: v1
kind: Pod
metadata:
  generateName: sluice-hand-over-
  namespace: kube-system
  labels:
    app.kubernetes.io/name: sluice-hand-over
spec:
  nodeName: NODE
  hostNetwork: true
  restartPolicy: OnFailure
  priorityClassName: system-node-critical
  automountServiceAccountToken: false
  tolerations:
  - operator: Exists
  containers:
  - name: hand-over
    image: registry.example/sluice:2.0.0
    args: [cleanup, --hand-over]
    securityContext:
      allowPrivilegeEscalation: false
      capabilities: {drop: [ALL], add: [NET_ADMIN]}
      seccompProfile: {type: RuntimeDefault}
      seLinuxOptions: {type: spc_t} # other types cannot remove what sluice's pods wrote to the node's /run
      readOnlyRootFilesystem: true
    volumeMounts:
    - name: run
      mountPath: /run/sluice
  volumes:
  - name: run
    hostPath:
      path: /run/sluice
