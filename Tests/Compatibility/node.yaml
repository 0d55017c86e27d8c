# What a fixture's real node runs: a pod with every kind of volume that the kubelet keeps on disk, and a finished Job.
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {greeting: hello}
---
apiVersion: v1
kind: Secret
metadata: {name: login}
stringData: {user: example}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: main
          image: localhost/tern-demo
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: scratch, mountPath: /scratch}
            - {name: scratch, mountPath: /part, subPath: part}
            - {name: settings, mountPath: /settings}
            - {name: login, mountPath: /login}
      volumes:
        - {name: scratch, emptyDir: {}}
        - {name: settings, configMap: {name: settings}}
        - {name: login, secret: {secretName: login}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: finished}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: localhost/tern-demo, command: ["true"]}]
