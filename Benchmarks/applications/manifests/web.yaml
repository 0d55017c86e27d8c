# Traefik and the application have a replica on each machine, and both may move to the others.
apiVersion: v1
kind: Service
metadata: {name: traefik}
spec: {selector: {app: traefik}, ports: [{port: 80, targetPort: 8000}]}
---
apiVersion: v1
kind: Service
metadata: {name: site}
spec: {selector: {app: site}, ports: [{port: 8080}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: site}
spec: {defaultBackend: {service: {name: site, port: {number: 8080}}}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: traefik}
rules:
- apiGroups: ["", discovery.k8s.io, networking.k8s.io]
  resources: [services, secrets, endpointslices, ingresses]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: traefik}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: traefik}
subjects: [{kind: ServiceAccount, name: default, namespace: $NAMESPACE}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: traefik}
spec:
  template:
    spec:
      topologySpreadConstraints:
      - labelSelector: {matchLabels: {app: traefik}}
        topologyKey: kubernetes.io/hostname
        maxSkew: 1
        whenUnsatisfiable: DoNotSchedule
        nodeTaintsPolicy: Honor
      containers:
      - name: traefik
        readinessProbe: {httpGet: {path: /ping, port: 8080}, periodSeconds: 5, failureThreshold: 6}
        command:
        - traefik
        - --entryPoints.web.address=:8000
        - --providers.kubernetesIngress.namespaces=$NAMESPACE
        - --providers.kubernetesIngress.disableClusterScopeResources
        - --global.checkNewVersion=false
        - --ping
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: site}
spec:
  template:
    spec:
      topologySpreadConstraints:
      - labelSelector: {matchLabels: {app: site}}
        topologyKey: kubernetes.io/hostname
        maxSkew: 1
        whenUnsatisfiable: DoNotSchedule
        nodeTaintsPolicy: Honor
      containers:
      - name: site
        readinessProbe: {httpGet: {port: 8080}, periodSeconds: 5, failureThreshold: 6}
        command: [python3, /code/pods/web_server.py]
