apiVersion: v2
name: sluice
description: A service proxy on IPVS that replaces kube-proxy, drains backends exactly, and gives failed connections a second try
type: application
version: 2.0.0
appVersion: "2.0.0"
kubeVersion: ">=1.21.0-0"
keywords: [kube-proxy, ipvs, networking]
