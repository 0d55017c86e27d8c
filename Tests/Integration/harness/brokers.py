"""A CRD as an operator ships it, and one of its objects."""

from cluster import DATA

DEFINITION = (DATA / "brokers.yaml").read_text()

BROKER = """\
apiVersion: mq.example.com/v1
kind: Broker
metadata:
  name: orders
spec:
  version: "4.1"
  issuerRef: {name: internal}
  listeners:
  - {name: plain, port: 5672}
  - {name: things, port: 1883, protocol: MQTT, tls: {secretName: things}}
  config: {channel_max: 2047, log.level: info}
  resources: {requests: {cpu: 2, memory: 4Gi}}
  template: {spec: {anything: [at, {all: true}]}}
"""
