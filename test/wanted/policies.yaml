# externalTrafficPolicy and internalTrafficPolicy: who reaches which endpoints.
apiVersion: v1
kind: Node
metadata: {name: n1, labels: {topology.kubernetes.io/zone: zone-a}}
status: {addresses: [{type: InternalIP, address: 198.51.100.1}, {type: InternalIP, address: "2001:db8:3::1"}, {type: Hostname, address: n1}]}
---
apiVersion: v1
kind: Node
metadata: {name: n2, labels: {topology.kubernetes.io/zone: zone-b}}
status: {addresses: [{type: InternalIP, address: 198.51.100.2}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: [10.1.1.1], nodeName: n1}
- {addresses: [10.1.2.1], nodeName: n2}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-6, labels: {kubernetes.io/service-name: web}}
addressType: IPv6
ports: [{name: http, port: 8080}]
endpoints:
- {addresses: ["fd01:1::1"], nodeName: n1}


#### External policy Local: clients reach this node's endpoint and keep their address
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  externalTrafficPolicy: Local
  ports: [{name: http, port: 80, nodePort: 30080}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 192.0.2.1:30080/tcp external-ip-local -> 10.1.1.1:8080
#= 198.51.100.1:30080/tcp external-ip-local -> 10.1.1.1:8080
#= 203.0.113.200:80/tcp external-ip-local (steered) -> 10.1.1.1:8080

#### Internal policy Local: the cluster's address has this node's endpoint alone
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  internalTrafficPolicy: Local
  ports: [{name: http, port: 80}]
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080

#### Internal policy Local of a Service that can be reached from outside: no other node's endpoint either
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: NodePort
  internalTrafficPolicy: Local
  ports: [{name: http, port: 80, nodePort: 30080}]
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080
#= 192.0.2.1:30080/tcp external-ip -> 10.1.1.1:8080 10.1.2.1:8080
#= 198.51.100.1:30080/tcp external-ip -> 10.1.1.1:8080 10.1.2.1:8080

#### Both policies Local: the internal one is about the cluster's address alone
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  externalTrafficPolicy: Local
  internalTrafficPolicy: Local
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080
#= 203.0.113.200:80/tcp external-ip-local (steered) -> 10.1.1.1:8080

#### The external policy means nothing for a cluster address alone
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  externalTrafficPolicy: Local
  ports: [{name: http, port: 80}]
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080

#### Who asks for this node's health, and what he hears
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
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.200:80/tcp external-ip-local (steered) -> 10.1.1.1:8080
#= health check on port 32000: 1 endpoints here by IPv4, 1 by IPv6

#### With the external policy Cluster, nobody asks for this node's health
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  externalTrafficPolicy: Cluster
  healthCheckNodePort: 32000
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.200:80/tcp external-ip (steered) -> 10.1.1.1:8080 10.1.2.1:8080

#### Both policies Local, and a node port: pods reach the endpoints of other nodes only by the node port
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: NodePort
  externalTrafficPolicy: Local
  internalTrafficPolicy: Local
  ports: [{name: dns, port: 53, protocol: UDP, nodePort: 30053}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-dns, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: dns, port: 5353, protocol: UDP}]
endpoints:
- {addresses: [10.1.2.1], nodeName: n2}
#= 10.96.0.10:53/udp cluster-ip (bound) -> nobody
#= 192.0.2.1:30053/udp external-ip-local -> 10.1.2.1:5353 for pods and the node
#= 198.51.100.1:30053/udp external-ip-local -> 10.1.2.1:5353 for pods and the node
