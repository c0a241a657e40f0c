apiVersion: v1
kind: Service
metadata:
  namespace: shop
  name: web
  uid: 0b5e7c1a-1111-4222-8333-444455556666
  creationTimestamp: "2026-03-04T05:06:07Z"
  annotations:
    sluice/scheduler: mh
    sluice/scheduler-flags: none
    sluice/drain-limit: 1m30s
    sluice/failed-drain-limit: 20s
    sluice/service-drain-limit: none
    sluice/dead-drain-limit: 40s
    sluice/silence-limit: 50s
    sluice/drain-until: ignore-time-wait
    sluice/drain-udp: "true"
    sluice/second-try: "off"
    sluice/health-check: https://shop.example:8443/healthz
    sluice/health-check-status: 200,300-399
    sluice/health-check-text: 'all "good" \ café'
    sluice/health-check-host: www.example:8443
    sluice/health-check-interval: 7s
    sluice/health-check-timeout: 1500ms
    sluice/health-check-rise: "4"
    sluice/health-check-fall: "5"
    sluice/health-check-retry: 600ms
    sluice/health-check-first: "true"
    sluice/if-all-fail: backup-or-refuse
spec:
  type: LoadBalancer
  clusterIPs: [10.96.0.10, "fd00:96::10"]
  externalIPs: [192.0.2.20]
  loadBalancerSourceRanges: [198.51.100.0/24, "2001:db8:1::/48"]
  internalTrafficPolicy: Local
  externalTrafficPolicy: Local
  healthCheckNodePort: 30999
  sessionAffinity: ClientIP
  sessionAffinityConfig: {clientIP: {timeoutSeconds: 600}}
  ports:
    - {name: http, port: 80, targetPort: 8080, nodePort: 30080}
    - {name: quic, port: 443, protocol: UDP}
    - {name: signal, port: 3868, protocol: SCTP}
status: {loadBalancer: {ingress: [{ip: 203.0.113.10}, {ip: "2001:db8::10"}]}}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  namespace: shop
  name: web-4
  labels: {kubernetes.io/service-name: web}
  annotations: {sluice/weight: "3"}
addressType: IPv4
ports: [{name: http, port: 8080}, {name: quic, port: 8443, protocol: UDP}, {name: signal, port: 3868, protocol: SCTP}]
endpoints:
  - {addresses: [10.244.0.2], hostname: web1, nodeName: node1, hints: {forZones: [{name: east}], forNodes: [{name: node1}]}}
  - {addresses: [10.244.0.3], nodeName: node2, conditions: {ready: false, serving: true, terminating: true}}
  - {addresses: [10.244.0.4], conditions: {ready: false, serving: false}}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  namespace: shop
  name: web-6
  labels: {kubernetes.io/service-name: web}
  annotations: {sluice/backup: "true"}
addressType: IPv6
ports: [{name: http, port: 8080}]
endpoints: [{addresses: ["fd00:244::2"]}]
---
apiVersion: v1
kind: Service
metadata: {name: plain}
spec: {clusterIP: 10.96.0.11, ports: [{port: 25}]}
---
apiVersion: v1
kind: Endpoints
metadata: {name: plain}
subsets: [{addresses: [{ip: 10.244.0.5}], ports: [{port: 2525}]}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: of-another-program}
