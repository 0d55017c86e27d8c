# Workloads of which an upgrade must replace no pod. They run on simulated and on real nodes.
apiVersion: v1
kind: List
items:
  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec:
      replicas: 2
      selector: {matchLabels: {app: web}}
      template:
        metadata: {labels: {app: web}}
        # It has what could change the bytes of a revision: escapes, quantities, empty objects and named ports.
        spec: &pod
          terminationGracePeriodSeconds: 1
          initContainers:
            - {name: prepare, image: localhost/tern-demo, command: ["true"]}
            - {name: sidecar, image: localhost/tern-pause, restartPolicy: Always}
          containers:
            - name: main
              image: localhost/tern-demo
              env:
                - {name: TEXT, value: "<a href=\"x\">&\u00e9\u2028\U0001F600\t</a>"}
                - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
              ports: [{name: http, containerPort: 8080}]
              resources: {requests: {cpu: "0.01", memory: 1024Ki}, limits: {memory: 0.125Gi}}
              startupProbe: {tcpSocket: {port: 8080}, timeoutSeconds: 30, failureThreshold: 30}
              readinessProbe: {httpGet: {port: http}, timeoutSeconds: 30}
              livenessProbe: {tcpSocket: {port: 8080}, timeoutSeconds: 30}
              lifecycle: {postStart: {exec: {command: ["true"]}}}
              securityContext: {privileged: false}
          volumes: [{name: scratch, emptyDir: {}}]
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: db}
    spec:
      replicas: 2
      selector: {matchLabels: {app: db}}
      template:
        metadata: {labels: {app: db}}
        spec: *pod
      volumeClaimTemplates:
        - metadata: {name: data}
          spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
  - apiVersion: apps/v1
    kind: DaemonSet
    metadata: {name: agent}
    spec:
      selector: {matchLabels: {app: agent}}
      template:
        metadata: {labels: {app: agent}}
        spec: *pod
  - apiVersion: v1
    kind: ReplicationController
    metadata: {name: legacy}
    spec:
      template:
        metadata: {labels: {app: legacy}}
        spec:
          containers: [{name: main, image: localhost/tern-pause}]
  - apiVersion: batch/v1
    kind: Job
    metadata: {name: running}
    spec:
      completionMode: Indexed
      completions: 2
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: localhost/tern-demo, command: [tail, -f, /dev/null]}]
  - apiVersion: batch/v1
    kind: Job
    metadata: {name: finished}
    spec:
      template:
        spec:
          restartPolicy: OnFailure
          containers: [{name: main, image: localhost/tern-demo, command: ["true"]}]
  - apiVersion: v1
    kind: Pod
    metadata: {name: failed}
    spec:
      restartPolicy: Never
      containers: [{name: main, image: localhost/tern-demo, command: ["false"]}]
  - apiVersion: v1
    kind: Service
    metadata: {name: web}
    spec:
      selector: {app: web}
      ports: [{port: 80, targetPort: http}]
  - apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: {name: web}
    spec: {minAvailable: 1, selector: {matchLabels: {app: web}}}
