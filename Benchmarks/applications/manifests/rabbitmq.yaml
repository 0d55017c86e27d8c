# The timeouts are the defaults. So is the handling of partitions, which leaves a split cluster to a person.
apiVersion: v1
kind: Service
metadata: {name: rabbitmq}
spec: {selector: {app: member}, ports: [{port: 5672}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: member}
spec:
  serviceName: members
  template:
    spec:
      containers:
      - name: rabbitmq
        volumeMounts: [{name: data, mountPath: /data}]
        readinessProbe: {tcpSocket: {port: 5672}, periodSeconds: 5, failureThreshold: 6}
        command:
        - sh
        - -ec
        - |
          domain=members.$NAMESPACE.svc.cluster.local
          cat >/tmp/rabbitmq.config <<END
          [{rabbit, [
            {cluster_nodes, {['rabbit@member-0.$domain'], disc}},
            {loopback_users, []},
            {server_properties, [{member, "$HOSTNAME"}]}
          ]}].
          END
          export RABBITMQ_CONFIG_FILE=/tmp/rabbitmq.config RABBITMQ_ENABLED_PLUGINS_FILE=/tmp/plugins LANG=C.UTF-8
          export RABBITMQ_NODENAME=rabbit@$HOSTNAME.$domain RABBITMQ_USE_LONGNAME=true
          export RABBITMQ_MNESIA_BASE=/data RABBITMQ_LOG_BASE=/tmp RABBITMQ_LOGS=-
          # One scheduler, and no busy waiting.
          export ERL_FLAGS="+S 1 +sbwt none +sbwtdcpu none +sbwtdio none -setcookie $NAMESPACE"
          export RABBITMQ_SERVER_ERL_ARGS="+P 65536 +Q 4096"
          # New members join one after the other.
          number=${HOSTNAME#member-}
          until [ $number = 0 ] || [ -e /data/$RABBITMQ_NODENAME ] || nc -w 1 member-$((number - 1)).members 5672 </dev/null; do
            sleep 1
          done
          exec /usr/lib/rabbitmq/bin/rabbitmq-server
