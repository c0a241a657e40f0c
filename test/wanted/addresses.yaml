# Kinds of addresses: cluster, node ports, external IPs, load balancers.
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


#### A Service of type ClusterIP
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  ports: [{name: http, port: 80}]
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080

#### IPv4 addresses as IPv6 has them, which old objects may have
apiVersion: v1
kind: Service
metadata: {name: old}
spec:
  clusterIP: "::ffff:10.96.0.20"
  ipFamilies: [IPv4]
  type: LoadBalancer
  externalIPs: ["::ffff:203.0.113.130"]
  loadBalancerSourceRanges: ["::ffff:10.0.0.0/104"]
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: "::ffff:203.0.113.200"}]}}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: old-4, labels: {kubernetes.io/service-name: old}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints: [{addresses: ["::ffff:10.1.0.5"]}]
#= 10.96.0.20:80/tcp cluster-ip (bound) -> 10.1.0.5:8080
#= 203.0.113.130:80/tcp external-ip (bound) -> 10.1.0.5:8080
#= 203.0.113.200:80/tcp external-ip (steered) -> 10.1.0.5:8080
#=   load-balancer-fw { 203.0.113.200 . tcp . 80 }
#=   load-balancer-source-cidr { 203.0.113.200 . tcp . 80 . 10.0.0.0/8 }

#### Both families: each address has the endpoints of its family
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIPs: [10.96.0.10, "fd96::10"]
  ports: [{name: http, port: 80}]
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= [fd96::10]:80/tcp cluster-ip (bound) -> [fd01:1::1]:8080

#### A node port is served on each address of the node, with the endpoints of all nodes
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: NodePort
  ports: [{name: http, port: 80, nodePort: 30080}]
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 192.0.2.1:30080/tcp external-ip -> 10.1.1.1:8080 10.1.2.1:8080
#= 198.51.100.1:30080/tcp external-ip -> 10.1.1.1:8080 10.1.2.1:8080

#### A node port of both families
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  type: NodePort
  clusterIPs: [10.96.0.10, "fd96::10"]
  ports: [{name: http, port: 80, nodePort: 30080}]
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 192.0.2.1:30080/tcp external-ip -> 10.1.1.1:8080 10.1.2.1:8080
#= 198.51.100.1:30080/tcp external-ip -> 10.1.1.1:8080 10.1.2.1:8080
#= [2001:db8:3::1]:30080/tcp external-ip -> [fd01:1::1]:8080
#= [fd96::10]:80/tcp cluster-ip (bound) -> [fd01:1::1]:8080

#### A Service that became ClusterIP again has no node port, whatever its ports still say
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: ClusterIP
  ports: [{name: http, port: 80, nodePort: 30080}]
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080

#### External IPs, one of them not readable, one twice
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIPs: [10.96.0.10, "fd96::10"]
  externalIPs: [203.0.113.130, none-at-all, 203.0.113.130, "2001:db8:2::130"]
  ports: [{name: http, port: 80}]
#= Service default/web: spec.externalIPs[1] must be a usable IP address, is "none-at-all": ignored
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.130:80/tcp external-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= [2001:db8:2::130]:80/tcp external-ip (bound) -> [fd01:1::1]:8080
#= [fd96::10]:80/tcp cluster-ip (bound) -> [fd01:1::1]:8080

#### An external IP that this node has itself is served without being bound
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  externalIPs: [198.51.100.1]
  ports: [{name: http, port: 80}]
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 198.51.100.1:80/tcp external-ip -> 10.1.1.1:8080 10.1.2.1:8080

#### An external IP that is another node's is refused: bound here, it would cut this node off from that one
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  externalIPs: [198.51.100.2, 203.0.113.130]
  ports: [{name: http, port: 80}]
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.130:80/tcp external-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 198.51.100.2 is refused: it is the address of node n2

#### An external IP that is a pod's, or may become one's, is refused: that pod could not be reached from here any more
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  externalIPs: [10.1.2.1, 203.0.113.130]
  ports: [{name: http, port: 80}]
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.130:80/tcp external-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 10.1.2.1 is refused: it is in a pod address range

#### A load balancer's address
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  ports: [{name: http, port: 80, nodePort: 30080}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 192.0.2.1:30080/tcp external-ip -> 10.1.1.1:8080 10.1.2.1:8080
#= 198.51.100.1:30080/tcp external-ip -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.200:80/tcp external-ip (steered) -> 10.1.1.1:8080 10.1.2.1:8080

#### A load balancer has an IPv6 address, the Service has not: whoever goes there reaches the load balancer, as without us
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}, {ip: "2001:db8:2::200"}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.200:80/tcp external-ip (steered) -> 10.1.1.1:8080 10.1.2.1:8080

#### An external IP of a family that the Service has not: somebody wrote it, so he is told
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  externalIPs: ["2001:db8:2::130"]
  ports: [{name: http, port: 80}]
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 2001:db8:2::130 is refused: the Service has no IPv6 (spec.ipFamilies)

#### K3s names all nodes as load balancers (ServiceLB), that of the API server among them: none is bound
apiVersion: v1
kind: Node
metadata: {name: server}
status: {addresses: [{type: InternalIP, address: 203.0.113.6}]}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 198.51.100.1}, {ip: 198.51.100.2}, {ip: 203.0.113.6}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 198.51.100.1:80/tcp external-ip -> 10.1.1.1:8080 10.1.2.1:8080
#= 198.51.100.2:80/tcp external-ip (steered) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.6:80/tcp external-ip (steered) -> 10.1.1.1:8080 10.1.2.1:8080

#### Nor is a node's address that is an external IP too
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  externalIPs: [198.51.100.2]
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 198.51.100.1}, {ip: 198.51.100.2}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 198.51.100.1:80/tcp external-ip -> 10.1.1.1:8080 10.1.2.1:8080
#= 198.51.100.2:80/tcp external-ip (steered) -> 10.1.1.1:8080 10.1.2.1:8080

#### A load balancer without node ports
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  allocateLoadBalancerNodePorts: false
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.200:80/tcp external-ip (steered) -> 10.1.1.1:8080 10.1.2.1:8080

#### Only addresses by which packets come: ipMode VIP or none; a hostname is no address
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200, ipMode: VIP}, {ip: 203.0.113.201, ipMode: Proxy}, {hostname: lb.example}, {ip: 203.0.113.202}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.200:80/tcp external-ip (steered) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.202:80/tcp external-ip (steered) -> 10.1.1.1:8080 10.1.2.1:8080

#### The same address as external IP and as load balancer's is one virtual server
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  externalIPs: [203.0.113.200]
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.200}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.200:80/tcp external-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080

#### Session affinity is a matter of each virtual server
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: NodePort
  sessionAffinity: ClientIP
  ports: [{name: http, port: 80, nodePort: 30080}]
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080 with affinity
#= 192.0.2.1:30080/tcp external-ip -> 10.1.1.1:8080 10.1.2.1:8080 with affinity
#= 198.51.100.1:30080/tcp external-ip -> 10.1.1.1:8080 10.1.2.1:8080 with affinity

#### A cluster IP on another device of this node is left to the program that has put it there
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 198.51.100.1
  ports: [{name: http, port: 80}]

#### The API server's address is nobody's else; a DNS server's may be a load balancer's (the cluster's own), but no external IP
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  type: LoadBalancer
  clusterIP: 10.96.0.10
  externalIPs: [203.0.113.6, 203.0.113.53, 203.0.113.130]
  ports: [{name: http, port: 80}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.6}]}}
---
apiVersion: v1
kind: Service
metadata: {name: dns}
spec:
  type: LoadBalancer
  clusterIP: 10.96.0.53
  ports: [{name: dns, port: 53, protocol: UDP}]
status: {loadBalancer: {ingress: [{ip: 203.0.113.53}]}}
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.6:80/tcp external-ip (steered) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.130:80/tcp external-ip (bound) -> 10.1.1.1:8080 10.1.2.1:8080
#= 203.0.113.53 is refused: it is the address of a DNS server of this node
#= 10.96.0.53:53/udp cluster-ip (bound) -> nobody
#= 203.0.113.53:53/udp external-ip (steered) -> nobody

#### A load balancer that has no address yet, with three protocols on one port number
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.10
  type: LoadBalancer
  loadBalancerClass: example.com/none
  ports:
  - {name: web, port: 80, nodePort: 30080}
  - {name: quic, port: 80, nodePort: 30080, protocol: UDP}
  - {name: sig, port: 80, protocol: SCTP}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-mixed, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: web, port: 8080}, {name: quic, port: 8080, protocol: UDP}, {name: sig, port: 8080, protocol: SCTP}]
endpoints: [{addresses: [10.1.1.1], nodeName: n1}]
#= 10.96.0.10:80/tcp cluster-ip (bound) -> 10.1.1.1:8080
#= 10.96.0.10:80/udp cluster-ip (bound) -> 10.1.1.1:8080
#= 10.96.0.10:80/sctp cluster-ip (bound) -> 10.1.1.1:8080
#= 192.0.2.1:30080/tcp external-ip -> 10.1.1.1:8080
#= 192.0.2.1:30080/udp external-ip -> 10.1.1.1:8080
#= 198.51.100.1:30080/tcp external-ip -> 10.1.1.1:8080
#= 198.51.100.1:30080/udp external-ip -> 10.1.1.1:8080
