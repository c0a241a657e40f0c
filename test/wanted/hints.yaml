# Hints for zones and nodes, which Kubernetes derives from trafficDistribution and from annotations.
apiVersion: v1
kind: Node
metadata: {name: n1, labels: {topology.kubernetes.io/zone: zone-a}}
status: {addresses: [{type: InternalIP, address: 198.51.100.1}, {type: InternalIP, address: "2001:db8:3::1"}, {type: Hostname, address: n1}]}
---
apiVersion: v1
kind: Node
metadata: {name: n2, labels: {topology.kubernetes.io/zone: zone-b}}
status: {addresses: [{type: InternalIP, address: 198.51.100.2}]}


#### Hints for zones: each endpoint has one, and some are for ours
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  ports: [{name: http, port: 80}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.1.1], nodeName: n1, hints: {forZones: [{name: zone-a}]}}
- {addresses: [10.1.2.1], nodeName: n2, hints: {forZones: [{name: zone-b}]}}
- {addresses: [10.1.2.2], nodeName: n2, hints: {forZones: [{name: zone-b}, {name: zone-a}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.2:8080

#### One endpoint has no hint: none counts
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  ports: [{name: http, port: 80}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.1.1], nodeName: n1, hints: {forZones: [{name: zone-a}]}}
- {addresses: [10.1.2.1], nodeName: n2}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080

#### No endpoint is for our zone: none counts
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  ports: [{name: http, port: 80}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.1.1], nodeName: n1, hints: {forZones: [{name: zone-c}]}}
- {addresses: [10.1.2.1], nodeName: n2, hints: {forZones: [{name: zone-b}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080

#### Hints for nodes come before those for zones
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  ports: [{name: http, port: 80}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.1.1], nodeName: n1, hints: {forZones: [{name: zone-a}], forNodes: [{name: n1}]}}
- {addresses: [10.1.2.1], nodeName: n2, hints: {forZones: [{name: zone-a}], forNodes: [{name: n2}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080

#### Of an endpoint that is not ready the hint is not asked for
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  ports: [{name: http, port: 80}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.1.1], nodeName: n1, hints: {forZones: [{name: zone-a}]}}
- {addresses: [10.1.2.1], nodeName: n2, hints: {forZones: [{name: zone-b}]}}
- {addresses: [10.1.2.2], nodeName: n2, conditions: {ready: false}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080

#### Hints for nodes, none for this one: those for zones decide
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  ports: [{name: http, port: 80}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.3.1], nodeName: n3, hints: {forZones: [{name: zone-a}], forNodes: [{name: n3}]}}
- {addresses: [10.1.2.1], nodeName: n2, hints: {forZones: [{name: zone-b}], forNodes: [{name: n2}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.3.1:8080

#### Hints for nodes and zones, none for this node or its zone: none counts
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  ports: [{name: http, port: 80}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.3.1], nodeName: n3, hints: {forZones: [{name: zone-c}], forNodes: [{name: n3}]}}
- {addresses: [10.1.2.1], nodeName: n2, hints: {forZones: [{name: zone-b}], forNodes: [{name: n2}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.2.1:8080 10.1.3.1:8080

#### One endpoint has no hint for a node: those for zones decide
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  ports: [{name: http, port: 80}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.1.1], nodeName: n1, hints: {forZones: [{name: zone-a}], forNodes: [{name: n1}]}}
- {addresses: [10.1.3.1], nodeName: n3, hints: {forZones: [{name: zone-a}]}}
- {addresses: [10.1.2.1], nodeName: n2, hints: {forZones: [{name: zone-b}], forNodes: [{name: n2}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.3.1:8080

#### External policy Local: hints do not apply to clients outside
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  externalTrafficPolicy: Local
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}]}}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.1.1], nodeName: n1, hints: {forZones: [{name: zone-b}]}}
- {addresses: [10.1.3.1], nodeName: n3, hints: {forZones: [{name: zone-a}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.3.1:8080
#= 203.0.113.200:80/tcp external-ip-local (steered) -> 10.1.1.1:8080

#### The only endpoint that hints name for this zone terminates: the ready ones of other zones serve
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  ports: [{name: http, port: 80}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.1.1], nodeName: n1, hints: {forZones: [{name: zone-a}]}, conditions: {ready: false, serving: true, terminating: true}}
- {addresses: [10.1.2.1], nodeName: n2, hints: {forZones: [{name: zone-b}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.2.1:8080

#### This node has no zone: hints for zones do not count
apiVersion: v1
kind: Node
metadata: {name: n1}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  ports: [{name: http, port: 80}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.1.1], nodeName: n1, hints: {forZones: [{name: zone-a}]}}
- {addresses: [10.1.2.1], nodeName: n2, hints: {forZones: [{name: zone-b}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
