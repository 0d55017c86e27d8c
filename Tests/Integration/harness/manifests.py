"""Manifests as people write them, and as charts render them."""

CONFIG_MAP = """\
apiVersion: v1
kind: ConfigMap
metadata:
  name: NAME
data:
  key: value
"""

POD = """\
apiVersion: v1
kind: Pod
metadata:
  name: p
spec:
  containers:
  - name: c
    image: nginx
"""

DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  labels:
    app: web
spec:
  replicas: 3
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      containers:
      - name: web
        image: nginx:1.25
        ports:
        - containerPort: 80
"""

SERVICE = """\
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector:
    app: web
  ports:
  - port: 80
    targetPort: 80
"""

# Labels as helm writes them, in flow form since they stand at several depths.
LABELS = (
    '{app.kubernetes.io/name: shop, app.kubernetes.io/instance: release, app.kubernetes.io/version: "1.4.2", '
    "app.kubernetes.io/managed-by: Helm, helm.sh/chart: shop-0.9.1}")

CHART = """\
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: shop
  labels: LABELS
automountServiceAccountToken: true
---
apiVersion: v1
kind: Secret
metadata:
  name: shop
  labels: LABELS
type: Opaque
stringData:
  password: "not so secret"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: shop
  labels: LABELS
data:
  config.yaml: |
    server:
      port: 8080
    features: [a, b]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: shop
  labels: LABELS
rules:
- apiGroups: [""]
  resources: [configmaps]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: shop
  labels: LABELS
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: shop
subjects:
- kind: ServiceAccount
  name: shop
---
apiVersion: v1
kind: Service
metadata:
  name: shop
  labels: LABELS
spec:
  type: ClusterIP
  ports:
  - name: http
    port: 80
    targetPort: http
  selector:
    app.kubernetes.io/name: shop
---
apiVersion: v1
kind: Service
metadata:
  name: shop-headless
  labels: LABELS
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
  - name: peers
    port: 7000
  selector:
    app.kubernetes.io/name: shop
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
  labels: LABELS
spec:
  replicas: 2
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: shop
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      annotations:
        checksum/config: 4b5e0dd28b4d2a6c
      labels: LABELS
    spec:
      serviceAccountName: shop
      securityContext:
        fsGroup: 2000
        runAsNonRoot: true
      initContainers:
      - name: migrate
        image: registry.example/shop:1.4.2
        command: [/bin/migrate]
        envFrom:
        - secretRef:
            name: shop
      containers:
      - name: shop
        image: registry.example/shop:1.4.2
        imagePullPolicy: IfNotPresent
        args: ["--config", "/etc/shop/config.yaml"]
        env:
        - name: POD_IP
          valueFrom:
            fieldRef:
              fieldPath: status.podIP
        - name: PASSWORD
          valueFrom:
            secretKeyRef:
              name: shop
              key: password
        - name: LIMIT
          valueFrom:
            resourceFieldRef:
              resource: limits.memory
        ports:
        - name: http
          containerPort: 8080
          protocol: TCP
        livenessProbe:
          httpGet:
            path: /healthz
            port: http
          initialDelaySeconds: 10
        readinessProbe:
          tcpSocket:
            port: http
        resources:
          limits:
            cpu: 1
            memory: 0.5Gi
          requests:
            cpu: 0.1
            memory: 128Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop: [ALL]
          readOnlyRootFilesystem: true
        volumeMounts:
        - name: config
          mountPath: /etc/shop
        - name: tmp
          mountPath: /tmp
      volumes:
      - name: config
        configMap:
          name: shop
      - name: tmp
        emptyDir: {}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: shop
      tolerations:
      - key: dedicated
        operator: Exists
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shop-db
  labels: LABELS
spec:
  serviceName: shop-headless
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/component: db
  template:
    metadata:
      labels:
        app.kubernetes.io/component: db
    spec:
      terminationGracePeriodSeconds: 60
      containers:
      - name: db
        image: registry.example/db:16
        ports:
        - containerPort: 5432
        volumeMounts:
        - name: data
          mountPath: /var/lib/db
  volumeClaimTemplates:
  - metadata:
      name: data
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests:
          storage: 8Gi
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: shop-report
  labels: LABELS
spec:
  schedule: "*/15 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        spec:
          restartPolicy: OnFailure
          containers:
          - name: report
            image: registry.example/shop:1.4.2
            args: [report]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: shop
  labels: LABELS
  annotations:
    nginx.ingress.kubernetes.io/rewrite-target: /
spec:
  ingressClassName: nginx
  tls:
  - hosts: [shop.example]
    secretName: shop-tls
  rules:
  - host: shop.example
    http:
      paths:
      - path: /
        pathType: Prefix
        backend:
          service:
            name: shop
            port:
              name: http
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: shop
  labels: LABELS
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: shop
  policyTypes: [Ingress]
  ingress:
  - ports:
    - port: 8080
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
  labels: LABELS
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: shop
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: shop
  labels: LABELS
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: shop
  minReplicas: 2
  maxReplicas: 10
  metrics:
  - type: Resource
    resource:
      name: cpu
      target:
        type: Utilization
        averageUtilization: 75
""".replace("LABELS", LABELS)
