# Three web servers at one IPv4 and one IPv6 address. `hostname` gives both addresses of a server one name.
apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: default
spec:
  clusterIPs: [203.0.113.10, "2001:db8:2::10"]
  ports:
    - name: http
      port: 80
      targetPort: 8080
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: web-ipv4
  namespace: default
  labels: {kubernetes.io/service-name: web}
addressType: IPv4
ports:
  - name: http
    port: 8080
endpoints:
  - addresses: [192.0.2.11]
    hostname: web1
  - addresses: [192.0.2.12]
    hostname: web2
  - addresses: [192.0.2.13]
    hostname: web3
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: web-ipv6
  namespace: default
  labels: {kubernetes.io/service-name: web}
addressType: IPv6
ports:
  - name: http
    port: 8080
endpoints:
  - addresses: ["2001:db8:1::11"]
    hostname: web1
  - addresses: ["2001:db8:1::12"]
    hostname: web2
  - addresses: ["2001:db8:1::13"]
    hostname: web3
