# The rows of extensions.py, in order. `invalid` replaces fields of `object`, and must be refused.
- name: pods without a policy
  path: &pods /api/v1/namespaces/bench/pods
  object: &pod
    metadata: {name: pod, labels: {app: bench, team: storage}}
    spec:
      containers:
      - name: main
        image: registry.example/bench:1.2.3
        args: [--number, "1"]
        resources: {limits: {cpu: 100m, memory: 64Mi}}
        ports: [{containerPort: 8080}]
        env: [{name: A, value: B}]

- name: pods under a policy
  path: *pods
  object: *pod
  invalid: {metadata: {name: unlabelled}}
  setup:
  - path: /apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies
    object:
      metadata: {name: bench}
      spec:
        matchConstraints:
          resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
        variables:
        - {name: containers, expression: "object.spec.containers + object.spec.?initContainers.orValue([])"}
        validations:
        - expression: "has(object.metadata.labels) && 'team' in object.metadata.labels"
        - expression: "variables.containers.all(c, c.image.startsWith('registry.example/'))"
        - expression: "variables.containers.all(c, c.image.matches(':[0-9]+([.][0-9]+)*$'))"
        - expression: "variables.containers.all(c, quantity(c.resources.limits.memory).isLessThan(quantity('4Gi')))"
        - expression: "!variables.containers.exists(c, c.?securityContext.?privileged.orValue(false))"
  - path: /apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings
    object:
      metadata: {name: bench}
      spec:
        policyName: bench
        validationActions: [Deny]
        matchResources: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: bench}}}

- name: custom resources with rules
  path: /apis/bench.tern.dev/v1/namespaces/bench/routes
  object:
    apiVersion: bench.tern.dev/v1
    kind: Route
    metadata: {name: route}
    spec:
      minReplicas: 1
      maxReplicas: 5
      timeout: 30s
      listeners:
      - {name: web, protocol: HTTP, port: 80, hostname: www.example.com}
      - {name: secure, protocol: HTTPS, port: 443, hostname: www.example.com, certificate: web}
      - {name: api, protocol: HTTPS, port: 8443, hostname: api.example.com, certificate: api}
  invalid: {spec: {minReplicas: 2, maxReplicas: 1, timeout: 30s, listeners: []}}
  setup:
  - path: /apis/apiextensions.k8s.io/v1/customresourcedefinitions
    object:
      metadata: {name: routes.bench.tern.dev}
      spec:
        group: bench.tern.dev
        scope: Namespaced
        names: {kind: Route, plural: routes}
        versions:
        - name: v1
          served: true
          storage: true
          schema:
            openAPIV3Schema:
              type: object
              properties:
                spec:
                  type: object
                  x-kubernetes-validations:
                  - rule: self.minReplicas <= self.maxReplicas
                  - rule: duration(self.timeout) <= duration('5m')
                  properties:
                    minReplicas: {type: integer}
                    maxReplicas: {type: integer}
                    timeout: {type: string, maxLength: 16}
                    listeners:
                      type: array
                      maxItems: 64
                      x-kubernetes-validations:
                      - rule: self.all(a, self.exists_one(b, a.name == b.name))
                      - rule: self.all(a, self.exists_one(b, a.port == b.port && a.hostname == b.hostname))
                      items:
                        type: object
                        x-kubernetes-validations:
                        - rule: "(self.protocol == 'HTTPS') == has(self.certificate)"
                        - rule: "self.hostname.matches('^[a-z0-9]+([.][a-z0-9]+)*$') && !isIP(self.hostname)"
                        properties:
                          name: {type: string, maxLength: 63}
                          protocol: {type: string, enum: [HTTP, HTTPS]}
                          port: {type: integer}
                          hostname: {type: string, maxLength: 253}
                          certificate: {type: string, maxLength: 253}
