# loadBalancerSourceRanges: who may use a load balancer's address.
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


#### One range; the node itself is not in it
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  loadBalancerSourceRanges: [10.0.0.0/8]
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.200:80/tcp external-ip (steered) -> 10.1.1.1:8080 10.1.2.1:8080
#=   load-balancer-fw { 203.0.113.200 . tcp . 80 }
#=   load-balancer-source-cidr { 203.0.113.200 . tcp . 80 . 10.0.0.0/8 }

#### The node is in a range: its own packets come from the address itself
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  loadBalancerSourceRanges: [198.51.100.0/24]
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.200:80/tcp external-ip (steered) -> 10.1.1.1:8080 10.1.2.1:8080
#=   load-balancer-fw { 203.0.113.200 . tcp . 80 }
#=   load-balancer-source-cidr { 203.0.113.200 . tcp . 80 . 198.51.100.0/24 }
#=   load-balancer-source-ip { 203.0.113.200 . tcp . 80 }

#### Everybody
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  loadBalancerSourceRanges: [0.0.0.0/0]
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.200:80/tcp external-ip (steered) -> 10.1.1.1:8080 10.1.2.1:8080

#### Single addresses, blanks, a range within another, one that is none
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  loadBalancerSourceRanges: [" 10.1.2.3/32 ", 10.0.0.0/8, 10.1.0.0/16, 192.0.2.7/32, nonsense]
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}]}}
#= Service default/web: spec.loadBalancerSourceRanges[4] must be a range of addresses like 10.0.0.0/8, is "nonsense": ignored
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.200:80/tcp external-ip (steered) -> 10.1.1.1:8080 10.1.2.1:8080
#=   load-balancer-fw { 203.0.113.200 . tcp . 80 }
#=   load-balancer-source-cidr { 203.0.113.200 . tcp . 80 . 10.0.0.0/8 }
#=   load-balancer-source-cidr { 203.0.113.200 . tcp . 80 . 192.0.2.7/32 }

#### Ranges of the other family alone: this one is not restricted
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  loadBalancerSourceRanges: ["2001:db8::/32"]
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.200:80/tcp external-ip (steered) -> 10.1.1.1:8080 10.1.2.1:8080

#### External IPs and node ports are not restricted
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  externalIPs: [203.0.113.130]
  type: LoadBalancer
  loadBalancerSourceRanges: [10.0.0.0/8]
  ports: [{name: http, port: 80, nodePort: 30080}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 192.0.2.1:30080/tcp external-ip -> 10.1.1.1:8080 10.1.2.1:8080
#= 198.51.100.1:30080/tcp external-ip -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.130:80/tcp external-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.200:80/tcp external-ip (steered) -> 10.1.1.1:8080 10.1.2.1:8080
#=   load-balancer-fw { 203.0.113.200 . tcp . 80 }
#=   load-balancer-source-cidr { 203.0.113.200 . tcp . 80 . 10.0.0.0/8 }

#### The only range of the address's family is none: nobody gets in, rather than everybody
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  loadBalancerSourceRanges: ["::ffff:10.0.0.0/8", "2001:db8::/32"]
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}]}}
#= Service default/web: spec.loadBalancerSourceRanges[0] must be a range of addresses like 10.0.0.0/8, is "::ffff:10.0.0.0/8": ignored
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.200:80/tcp external-ip (steered) -> 10.1.1.1:8080 10.1.2.1:8080
#=   load-balancer-fw { 203.0.113.200 . tcp . 80 }
#=   load-balancer-source-cidr { 203.0.113.200 . tcp . 80 . 0.0.0.0/32 }

#### A range that is none: nobody gets in, rather than everybody
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  loadBalancerSourceRanges: [1.2.3.4]
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}]}}
#= Service default/web: spec.loadBalancerSourceRanges[0] must be a range of addresses like 10.0.0.0/8, is "1.2.3.4": ignored; loadBalancerSourceRanges has no valid range
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.200:80/tcp external-ip (steered) -> 10.1.1.1:8080 10.1.2.1:8080
#=   load-balancer-fw { 203.0.113.200 . tcp . 80 }
#=   load-balancer-source-cidr { 203.0.113.200 . tcp . 80 . 0.0.0.0/32 }
