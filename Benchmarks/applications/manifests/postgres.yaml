# Patroni keeps its leader lock in the Endpoints of the Service `postgres`. Its timeouts are the defaults.
apiVersion: v1
kind: Service
metadata: {name: postgres}
spec: {ports: [{name: postgres, port: 5432}]}
---
# Without a Service, a new controller manager would delete the Endpoints that hold Patroni's configuration.
apiVersion: v1
kind: Service
metadata: {name: postgres-config}
spec: {clusterIP: None}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: patroni}
rules: [{apiGroups: [""], resources: [pods, endpoints, services], verbs: ["*"]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: patroni}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: patroni}
subjects: [{kind: ServiceAccount, name: default, namespace: $NAMESPACE}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: member}
spec:
  serviceName: members
  template:
    metadata: {labels: {cluster-name: postgres}}
    spec:
      containers:
      - name: patroni
        volumeMounts: [{name: data, mountPath: /data}]
        readinessProbe: {httpGet: {path: /readiness, port: 8008}, periodSeconds: 5, failureThreshold: 6}
        command:
        - sh
        - -ec
        - |
          ip=`hostname -i`
          cat >/tmp/patroni.yaml <<END
          scope: postgres
          name: $HOSTNAME
          restapi: {listen: "0.0.0.0:8008", connect_address: "$ip:8008"}
          kubernetes:
            namespace: $NAMESPACE
            labels: {app: member}
            use_endpoints: true
            pod_ip: $ip
            ports: [{name: postgres, port: 5432}]
          bootstrap:
            dcs: {postgresql: {use_pg_rewind: true}}
            initdb: [no-sync, {wal-segsize: "1"}]
          postgresql:
            listen: 0.0.0.0:5432
            connect_address: $ip:5432
            data_dir: /data/postgres
            bin_dir: `ls -d /usr/lib/postgresql/*/bin | tail -1`
            authentication: {superuser: {username: postgres}, replication: {username: replica}}
            pg_hba: [host all all all trust, host replication all all trust]
            parameters: {unix_socket_directories: /tmp, shared_buffers: 16MB}
            basebackup: [no-sync, {checkpoint: fast}]
          END
          until [ $HOSTNAME = member-0 ] || [ -e /data/postgres ] || nc -w 1 postgres 5432 </dev/null; do sleep 0.5; done
          exec patroni /tmp/patroni.yaml
