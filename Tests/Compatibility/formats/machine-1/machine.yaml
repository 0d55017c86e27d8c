kind: master
name: master-1
address: 10.0.0.11
runtimeEndpoint: unix:///run/crio/crio.sock
arguments:
  node:
  - --kubelet-arg=--max-pods=200
