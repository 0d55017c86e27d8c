# Both programs rewrite their configuration after a failover, so it is on the volume. Their timeouts are the defaults.
apiVersion: v1
kind: Service
metadata: {name: sentinel}
spec: {selector: {app: member}, ports: [{port: 26379}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: member}
spec:
  serviceName: members
  template:
    spec:
      containers:
      - name: redis
        volumeMounts: [{name: data, mountPath: /data}]
        command:
        - sh
        - -ec
        - |
          [ -e /data/redis.conf ] || cat >/data/redis.conf <<END
          dir /data
          protected-mode no
          appendonly yes
          # A periodic snapshot forks. Chance would decide on which side one meets the limit of processes.
          save ""
          repl-diskless-sync-delay 0
          replica-announce-ip $HOSTNAME.members
          `[ $HOSTNAME = member-0 ] || echo replicaof member-0.members 6379`
          END
          exec redis-server /data/redis.conf
      - name: sentinel
        volumeMounts: [{name: data, mountPath: /data}]
        readinessProbe: {tcpSocket: {port: 26379}, periodSeconds: 2, failureThreshold: 15}
        command:
        - sh
        - -ec
        - |
          [ -e /data/sentinel.conf ] || cat >/data/sentinel.conf <<END
          sentinel resolve-hostnames yes
          sentinel announce-hostnames yes
          sentinel monitor main member-0.members 6379 2
          END
          # Sentinel exits if it cannot resolve its primary's name.
          until getent ahostsv4 member-0.members; do sleep 0.5; done
          exec redis-sentinel /data/sentinel.conf
