# Shows what sluice would change on one node, and changes nothing. See "Without the plug-in" in docs/reference/switch.md.
# Replace NODE with the node's name, and registry.example with your registry. The pod uses the ConfigMap and the ServiceAccount of
# kube-proxy, as kubeadm creates them.
apiVersion: v1
kind: Pod
metadata:
  generateName: sluice-plan-
  namespace: kube-system
  labels:
    app.kubernetes.io/name: sluice-plan
spec:
  nodeName: NODE
  hostNetwork: true
  restartPolicy: Never
  serviceAccountName: kube-proxy
  tolerations:
  - operator: Exists
  containers:
  - name: plan
    image: registry.example/sluice:2.0.0
    args: [plan, --config=/var/lib/kube-proxy/config.conf, --hostname-override=NODE]
    securityContext:
      capabilities:
        add: [NET_ADMIN] # to read IPVS
      readOnlyRootFilesystem: true
    volumeMounts:
    - name: kube-proxy
      mountPath: /var/lib/kube-proxy
  volumes:
  - name: kube-proxy
    configMap:
      name: kube-proxy
