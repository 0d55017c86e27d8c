# Every application has these. installation.py fills in replicas, selectors, images and volumes.
apiVersion: v1
kind: Service
metadata: {name: members}
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: member}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: client}
spec:
  template:
    spec:
      containers: [{name: client, command: [/pause]}]
