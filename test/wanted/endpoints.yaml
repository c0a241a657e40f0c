# Which endpoints are used: policies without a local endpoint, readiness, termination, ports.
apiVersion: v1
kind: Node
metadata: {name: n1, labels: {topology.kubernetes.io/zone: zone-a}}
status: {addresses: [{type: InternalIP, address: 198.51.100.1}, {type: InternalIP, address: "2001:db8:3::1"}, {type: Hostname, address: n1}]}
---
apiVersion: v1
kind: Node
metadata: {name: n2, labels: {topology.kubernetes.io/zone: zone-b}}
status: {addresses: [{type: InternalIP, address: 198.51.100.2}]}


#### External policy Local without an endpoint here: new connections are dropped, as other nodes serve them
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
- {addresses: [10.1.2.1], nodeName: n2}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.2.1:8080
#= 203.0.113.200:80/tcp external-ip-local (steered) -> 10.1.2.1:8080 for pods and the node

#### Without any endpoint they are refused
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  externalTrafficPolicy: Local
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> nobody
#= 203.0.113.200:80/tcp external-ip-local (steered) -> nobody

#### Internal policy Local without an endpoint here: refused, also where the Service has a node port
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: NodePort
  internalTrafficPolicy: Local
  ports: [{name: http, port: 80, nodePort: 30080}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.2.1], nodeName: n2}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> nobody
#= 192.0.2.1:30080/tcp external-ip -> 10.1.2.1:8080
#= 198.51.100.1:30080/tcp external-ip -> 10.1.2.1:8080

#### Ready ones only, while there are any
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
- {addresses: [10.1.1.1], nodeName: n1, conditions: {ready: false, serving: true, terminating: true}}
- {addresses: [10.1.2.1], nodeName: n2}
- {addresses: [10.1.2.2], nodeName: n2, conditions: {ready: false}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.2.1:8080

#### None ready: those that still serve while they terminate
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
- {addresses: [10.1.1.1], nodeName: n1, conditions: {ready: false, serving: true, terminating: true}}
- {addresses: [10.1.2.1], nodeName: n2, conditions: {ready: false, serving: false, terminating: true}}
- {addresses: [10.1.2.2], nodeName: n2, conditions: {ready: false, serving: true}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080

#### The last endpoint of this node terminates: it goes on serving what came to this node, while the load balancer is told that there is none
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  externalTrafficPolicy: Local
  healthCheckNodePort: 32000
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}]}}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.1.1], nodeName: n1, conditions: {ready: false, serving: true, terminating: true}}
- {addresses: [10.1.2.1], nodeName: n2}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.2.1:8080
#= 203.0.113.200:80/tcp external-ip-local (steered) -> 10.1.1.1:8080
#= health check on port 32000: 0 endpoints here by IPv4, 0 by IPv6

#### All endpoints terminate: those that still serve get the connections to node ports too
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: NodePort
  ports: [{name: http, port: 80, nodePort: 30080}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.1.1], nodeName: n1, conditions: {ready: false, serving: true, terminating: true}}
- {addresses: [10.1.2.1], nodeName: n2, conditions: {ready: false, serving: true, terminating: true}}
- {addresses: [10.1.2.2], nodeName: n2, conditions: {ready: false, serving: false, terminating: true}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 192.0.2.1:30080/tcp external-ip -> 10.1.1.1:8080 10.1.2.1:8080
#= 198.51.100.1:30080/tcp external-ip -> 10.1.1.1:8080 10.1.2.1:8080

#### Internal policy Local, and the last endpoint of this node terminates: it still serves this node, although another node has a ready one
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  internalTrafficPolicy: Local
  ports: [{name: http, port: 80}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.1.1], nodeName: n1, conditions: {ready: false, serving: true, terminating: true}}
- {addresses: [10.1.2.1], nodeName: n2}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080

#### External policy Local, and all endpoints terminate on another node: that node still serves them, so new connections are dropped here
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  externalTrafficPolicy: Local
  healthCheckNodePort: 32000
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}]}}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.2.1], nodeName: n2, conditions: {ready: false, serving: true, terminating: true}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.2.1:8080
#= 203.0.113.200:80/tcp external-ip-local (steered) -> 10.1.2.1:8080 for pods and the node
#= health check on port 32000: 0 endpoints here by IPv4, 0 by IPv6

#### External policy Local, and no endpoint answers anywhere: refused
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  externalTrafficPolicy: Local
  healthCheckNodePort: 32000
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}]}}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.1.1], nodeName: n1, conditions: {ready: false, serving: false, terminating: true}}
- {addresses: [10.1.2.1], nodeName: n2, conditions: {ready: false}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> nobody
#= 203.0.113.200:80/tcp external-ip-local (steered) -> nobody
#= health check on port 32000: 0 endpoints here by IPv4, 0 by IPv6

#### publishNotReadyAddresses: Kubernetes marks pods as ready that are not, even terminating ones, and they serve
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  healthCheckNodePort: 32000
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}]}}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.1.1], nodeName: n1, conditions: {ready: true, serving: false, terminating: true}}
- {addresses: [10.1.2.1], nodeName: n2, conditions: {ready: true, serving: false}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.200:80/tcp external-ip-local (steered) -> 10.1.1.1:8080
#= health check on port 32000: 1 endpoints here by IPv4, 0 by IPv6

#### Pods with hostNetwork have the address of their node
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: NodePort
  internalTrafficPolicy: Local
  ports: [{name: http, port: 80, nodePort: 30080}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [198.51.100.1], nodeName: n1}
- {addresses: [198.51.100.2], nodeName: n2}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 198.51.100.1:8080
#= 192.0.2.1:30080/tcp external-ip -> 198.51.100.1:8080 198.51.100.2:8080
#= 198.51.100.1:30080/tcp external-ip -> 198.51.100.1:8080 198.51.100.2:8080

#### A named target port with another number in some pods: each gets its own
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
- {addresses: [10.1.1.1], nodeName: n1}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-new, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 9090}]
endpoints:
- {addresses: [10.1.2.1], nodeName: n2}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:9090

#### A Service without a selector: each of its EndpointSlices has one port
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  ports: [{name: http, port: 80}, {name: admin, port: 81}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.1.1]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-admin, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: admin, port: 9090}]
endpoints:
- {addresses: [10.1.1.1]}
- {addresses: [10.1.2.2]}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080
#= 10.96.0.10:81/tcp cluster-ip (bound) -> 10.1.1.1:9090 10.1.2.2:9090
