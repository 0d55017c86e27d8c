# The Kubernetes objects in a fixture. workload.py adds the custom resources.
apiVersion: v1
kind: Namespace
metadata: {name: shop, labels: {team: sales}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: shop}
data: {greeting: "grüß dich ✓", empty: ""}
binaryData: {bytes: AAH/gA==}
---
apiVersion: v1
kind: Secret
metadata: {name: login, namespace: shop}
stringData: {user: example}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: clerk, namespace: shop}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: clerk, namespace: shop}
rules: [{apiGroups: [""], resources: [configmaps], verbs: [list]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: clerk, namespace: shop}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: clerk}
subjects: [{kind: ServiceAccount, name: clerk, namespace: shop}]
---
apiVersion: v1
kind: Service
metadata: {name: till, namespace: shop}
spec:
  type: NodePort
  clusterIP: 10.96.7.7
  selector: {app: till}
  ports: [{port: 80, targetPort: http, nodePort: 31007}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: till, namespace: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: till}}
  template:
    metadata: {labels: {app: till}}
    spec:
      containers:
        - name: till
          image: example.org/till:1
          ports: [{name: http, containerPort: 8080}]
          resources: {limits: {cpu: 250m, memory: 64Mi}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: orders.shop.example.org}
spec:
  group: shop.example.org
  scope: Namespaced
  names: {kind: Order, plural: orders}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                quantity: {type: integer, minimum: 1}
                currency: {type: string, default: EUR}
                notes: {type: object, x-kubernetes-preserve-unknown-fields: true}
            status: {type: object, properties: {paid: {type: boolean}}}
