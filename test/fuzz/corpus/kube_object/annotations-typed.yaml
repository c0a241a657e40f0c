{apiVersion: v1, kind: Service, metadata: {name: a, annotations: {sluice/health-check: /a, sluice/slow-start: 1 min 3 s, sluice/health-check-status: [2xx, 301], sluice/health-check-text: 007}}, spec: {clusterIP: 10.0.0.1, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: a, annotations: {sluice/helth-check: /a, sluice/slow-start: x, sluice/health-check-status: [], sluice/health-check-text: {}}}, spec: {clusterIP: 10.0.0.1, ports: [{port: 80}]}}
