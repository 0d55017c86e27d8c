# What test_upstream.py sends to both servers, by collection; ~ is the namespace.
/api/v1/namespaces:
- {metadata: {name: full}, spec: {finalizers: [a.io/b]}, status: {phase: Active}}
/api/v1/~/configmaps:
- metadata: {name: least}
- metadata:
    name: full
    labels: {a: b}
    annotations: {a.io/b: c}
    finalizers: [a.io/b]
    ownerReferences: [{apiVersion: v1, kind: Pod, name: p, uid: u, controller: true}]
  data: {a: b}
  binaryData: {c: AAE=}
  immutable: true
/api/v1/~/secrets:
- {metadata: {name: least}, stringData: {a: b}}
- {metadata: {name: tls}, type: kubernetes.io/tls, data: {tls.crt: YQ==, tls.key: YQ==}}
- {metadata: {name: docker}, type: kubernetes.io/dockerconfigjson, data: {.dockerconfigjson: e30=}}
/api/v1/~/serviceaccounts:
- {metadata: {name: full}, secrets: [{name: s}], imagePullSecrets: [{name: s}], automountServiceAccountToken: false}
/api/v1/~/pods:
- metadata: {name: least}
  spec: &pod {containers: [{name: c, image: i}]}
  status:
    phase: Running
    conditions: [{type: Ready, status: "True"}]
    podIP: 10.1.0.1
    podIPs: [{ip: 10.1.0.1}]
    hostIP: 10.0.0.1
    containerStatuses: [{name: c, ready: true, restartCount: 1, state: {running: {}}}]
- metadata: {name: container}
  spec:
    initContainers: [{name: side, image: "i:latest", restartPolicy: Always}]
    containers:
    - name: c
      image: i:1
      imagePullPolicy: Never
      args: [a]
      stdin: true
      ports: [{name: http, containerPort: 80, hostPort: 80, protocol: TCP}]
      env:
      - {name: A, value: a}
      - {name: B, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
      - {name: C, valueFrom: {resourceFieldRef: {resource: limits.cpu}}}
      - {name: D, valueFrom: {secretKeyRef: {name: s, key: k}}}
      envFrom: [{prefix: P, configMapRef: {name: m}}]
      resources: {limits: {cpu: 1, memory: 1.5Gi, a.io/gpu: 1}, requests: {cpu: "0.0001"}}
      livenessProbe: {httpGet: {port: http, httpHeaders: [{name: A, value: b}]}, periodSeconds: 3}
      readinessProbe: {grpc: {port: 1}, successThreshold: 2, initialDelaySeconds: 1}
      startupProbe: {tcpSocket: {port: 80}}
      lifecycle: {preStop: {sleep: {seconds: 1}}, postStart: {exec: {command: [a]}}}
      securityContext: {runAsUser: 1, privileged: false, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
- metadata: {name: volumes}
  spec:
    nodeName: full
    containers: [{name: c, image: i, volumeMounts: [{name: a, mountPath: /a, subPath: b, readOnly: true}]}]
    volumes:
    - {name: a, emptyDir: {sizeLimit: 1Gi}}
    - {name: b, secret: {secretName: s, items: [{key: k, path: p, mode: 256}]}}
    - {name: c, configMap: {name: m}}
    - {name: d, hostPath: {path: /d}}
    - {name: e, persistentVolumeClaim: {claimName: c}}
    - {name: f, projected: {sources: [{serviceAccountToken: {path: t}}, {secret: {name: s}}]}}
    - {name: g, downwardAPI: {items: [{path: p, fieldRef: {fieldPath: metadata.labels}}]}}
    - {name: h, csi: {driver: a.io}}
    - name: i
      ephemeral:
        volumeClaimTemplate: {spec: &claim {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
- metadata: {name: placed, labels: {a: b}}
  spec:
    containers: [{name: c, image: i, ports: [{containerPort: 80}]}]
    hostNetwork: true
    hostname: h
    serviceAccountName: default
    priorityClassName: system-node-critical
    activeDeadlineSeconds: 9
    terminationGracePeriodSeconds: 9
    dnsPolicy: None
    dnsConfig: {nameservers: [1.1.1.1], searches: [a.io], options: [{name: ndots}]}
    hostAliases: [{ip: 1.1.1.1, hostnames: [a]}]
    imagePullSecrets: [{name: s}]
    securityContext: {fsGroup: 1, seccompProfile: {type: RuntimeDefault}, sysctls: [{name: kernel.sem, value: "1"}]}
    nodeSelector: {a: b}
    schedulingGates: [{name: g}]
    tolerations: [{key: a, operator: Equal, value: b, effect: NoExecute, tolerationSeconds: 1}]
    topologySpreadConstraints:
    - {maxSkew: 1, topologyKey: z, whenUnsatisfiable: DoNotSchedule, labelSelector: {}, matchLabelKeys: [a]}
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution: &nodes
          nodeSelectorTerms: [{matchExpressions: [{key: a, operator: In, values: [b]}]}]
      podAntiAffinity:
        preferredDuringSchedulingIgnoredDuringExecution:
        - {weight: 1, podAffinityTerm: {topologyKey: z, labelSelector: &selector {matchLabels: {a: b}}}}
/api/v1/~/podtemplates:
- {metadata: {name: least}, template: &template {metadata: {labels: {a: b}}, spec: *pod}}
/api/v1/~/replicationcontrollers:
- {metadata: {name: least}, spec: {template: *template}, status: {replicas: 1}}
/api/v1/~/services:
- {metadata: {name: least}, spec: {ports: [{port: 80}]}}
- {metadata: {name: headless}, spec: {clusterIP: None, selector: {a: b}}}
- {metadata: {name: external}, spec: {type: ExternalName, externalName: a.io}}
- metadata: {name: full}
  spec:
    type: LoadBalancer
    ports: [{name: a, port: 80, targetPort: http, nodePort: 30010, protocol: UDP, appProtocol: h}]
    sessionAffinity: ClientIP
    externalTrafficPolicy: Local
    ipFamilyPolicy: PreferDualStack
    loadBalancerSourceRanges: [1.0.0.0/8]
  status: {loadBalancer: {ingress: [{ip: 1.1.1.1}]}}
/api/v1/~/endpoints:
- {metadata: {name: full}, subsets: [{addresses: [{ip: 1.1.1.2, nodeName: a}, {ip: 1.1.1.1}], ports: [{port: 80}]}]}
/api/v1/nodes:
- metadata: {name: full}
  spec: {podCIDR: 10.1.0.0/24, providerID: p, unschedulable: true, taints: [{key: a, effect: NoSchedule}]}
  status:
    capacity: {cpu: 2}
    addresses: [{type: InternalIP, address: 10.0.0.1}]
    conditions: [{type: Ready, status: "True"}]
/api/v1/persistentvolumes:
- metadata: {name: full}
  spec:
    capacity: {storage: 1Gi}
    accessModes: [ReadWriteOnce]
    csi: {driver: a.io, volumeHandle: h}
    claimRef: {name: c, namespace: test}
    nodeAffinity: {required: *nodes}
  status: {phase: Bound}
/api/v1/~/persistentvolumeclaims:
- {metadata: {name: least}, spec: *claim, status: {phase: Bound, capacity: {storage: 1Gi}}}
- metadata: {name: full}
  spec: {<<: *claim, storageClassName: s, volumeMode: Block, dataSource: {kind: PersistentVolumeClaim, name: c}}
# In another namespace, where they limit none of the other objects.
/api/v1/namespaces/full/limitranges:
- {metadata: {name: full}, spec: {limits: [{type: Container, max: {cpu: 2}, min: {cpu: 1}}]}}
/api/v1/namespaces/full/resourcequotas:
- {metadata: {name: full}, spec: {hard: {pods: 9}, scopes: [BestEffort]}, status: {hard: {pods: 9}, used: {pods: 1}}}
/api/v1/~/events:
- {metadata: {name: old}, involvedObject: &it {kind: Pod, name: p, namespace: test}, reason: R, type: Normal, count: 1}
/apis/events.k8s.io/v1/~/events:
- {metadata: {name: new}, regarding: *it, eventTime: "2001-01-01T00:00:00.000001Z", action: A, reason: R, note: a,
   type: Normal, reportingController: a.io/b, reportingInstance: i}
/apis/apps/v1/~/deployments:
- {metadata: {name: least}, spec: &workload {selector: *selector, template: *template}}
- metadata: {name: full}
  spec: {<<: *workload, replicas: 2, minReadySeconds: 1, paused: false,
         strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 10%, maxUnavailable: 0}}}
  status: {replicas: 2, readyReplicas: 1, conditions: [{type: Available, status: "True"}]}
/apis/apps/v1/~/replicasets:
- {metadata: {name: least}, spec: *workload, status: {replicas: 1}}
/apis/apps/v1/~/daemonsets:
- {metadata: {name: least}, spec: *workload, status: {numberReady: 1}}
/apis/apps/v1/~/statefulsets:
- {metadata: {name: least}, spec: *workload, status: {replicas: 1}}
- metadata: {name: full}
  spec: {<<: *workload, serviceName: s, podManagementPolicy: Parallel, updateStrategy: {type: RollingUpdate},
         ordinals: {start: 1}, volumeClaimTemplates: [{metadata: {name: v}, spec: *claim}]}
/apis/apps/v1/~/controllerrevisions:
- {metadata: {name: full}, revision: 1, data: {a: b}}
/apis/batch/v1/~/jobs:
- metadata: {name: least}
  spec: &job {template: {spec: {<<: *pod, restartPolicy: Never}}}
  status: {active: 1, ready: 1, startTime: "2001-01-01T00:00:00Z"}
- metadata: {name: full}
  spec:
    <<: *job
    completionMode: Indexed
    completions: 3
    parallelism: 2
    backoffLimitPerIndex: 1
    maxFailedIndexes: 1
    ttlSecondsAfterFinished: 1
    suspend: true
    managedBy: a.io/b
    successPolicy: {rules: [{succeededIndexes: 0-1, succeededCount: 1}]}
    podFailurePolicy:
      rules:
      - {action: FailIndex, onExitCodes: {containerName: c, operator: In, values: [1]}}
      - {action: Ignore, onPodConditions: [{type: DisruptionTarget}]}
/apis/batch/v1/~/cronjobs:
- metadata: {name: full}
  spec: {schedule: "*/5 * * * MON", timeZone: Europe/Paris, concurrencyPolicy: Forbid, jobTemplate: {spec: *job}}
/apis/autoscaling/v1/~/horizontalpodautoscalers:
- {metadata: {name: old}, spec: &scaled {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: d}, maxReplicas: 3}}
/apis/autoscaling/v2/~/horizontalpodautoscalers:
- metadata: {name: full}
  spec:
    <<: *scaled
    metrics:
    - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}
    - {type: Pods, pods: {metric: {name: m}, target: {type: AverageValue, averageValue: 1k}}}
    behavior: {scaleDown: {policies: [{type: Pods, value: 1, periodSeconds: 9}]}}
  status: {desiredReplicas: 1}
/apis/policy/v1/~/poddisruptionbudgets:
- {metadata: {name: full}, spec: {minAvailable: 50%, selector: *selector}, status: {expectedPods: 1}}
/apis/networking.k8s.io/v1/~/ingresses:
- metadata: {name: full}
  spec:
    ingressClassName: c
    tls: [{hosts: [a.io], secretName: s}]
    rules: [{host: "*.a.io", http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: s, port: {number: 80}}}}]}}]
  status: {loadBalancer: {ingress: [{hostname: a.io}]}}
/apis/networking.k8s.io/v1/ingressclasses:
- {metadata: {name: full}, spec: {controller: a.io/b, parameters: {kind: K, name: p}}}
/apis/networking.k8s.io/v1/~/networkpolicies:
- metadata: {name: full}
  spec:
    podSelector: {}
    ingress: [{from: [{namespaceSelector: {}}], ports: [{port: 80, endPort: 90}]}]
    egress: [{to: [{ipBlock: {cidr: 1.0.0.0/8, except: [1.1.0.0/16]}}]}]
/apis/discovery.k8s.io/v1/~/endpointslices:
- {metadata: {name: full}, addressType: IPv4, endpoints: [{addresses: [1.1.1.1], nodeName: a}], ports: [{port: 80}]}
/apis/rbac.authorization.k8s.io/v1/~/roles:
- {metadata: {name: full}, rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]}
/apis/rbac.authorization.k8s.io/v1/clusterroles:
- {metadata: {name: "a:b"}, rules: [{nonResourceURLs: [/a], verbs: [get]}], aggregationRule: {clusterRoleSelectors: [*selector]}}
/apis/rbac.authorization.k8s.io/v1/~/rolebindings:
- {metadata: {name: full}, roleRef: {kind: Role, name: full}, subjects: [{kind: User, name: jo}, {kind: ServiceAccount, name: a}]}
/apis/rbac.authorization.k8s.io/v1/clusterrolebindings:
- {metadata: {name: full}, roleRef: {kind: ClusterRole, name: view}, subjects: [{kind: Group, name: g}]}
/apis/storage.k8s.io/v1/storageclasses:
- {metadata: {name: full}, provisioner: a.io/b, parameters: {a: b}, reclaimPolicy: Retain}
/apis/storage.k8s.io/v1/csidrivers:
- {metadata: {name: a.io}, spec: {attachRequired: false}}
/apis/storage.k8s.io/v1/csinodes:
- {metadata: {name: full}, spec: {drivers: [{name: a.io, nodeID: a}]}}
/apis/storage.k8s.io/v1/volumeattachments:
- {metadata: {name: full}, spec: {attacher: a.io, nodeName: a, source: {persistentVolumeName: v}}, status: {attached: true}}
/apis/scheduling.k8s.io/v1/priorityclasses:
- {metadata: {name: full}, value: 1}
/apis/node.k8s.io/v1/runtimeclasses:
- {metadata: {name: full}, handler: h, overhead: {podFixed: {cpu: 1}}}
/apis/coordination.k8s.io/v1/~/leases:
- {metadata: {name: full}, spec: {holderIdentity: a, leaseDurationSeconds: 9, renewTime: "2001-01-01T00:00:00.000001Z"}}
/apis/resource.k8s.io/v1/~/resourceclaims:
- {metadata: {name: full}, spec: {devices: {requests: [{name: a, exactly: {deviceClassName: c}}]}}}
/apis/certificates.k8s.io/v1/certificatesigningrequests:
- metadata: {name: full}
  spec:
    signerName: a.io/b
    usages: [client auth]
    request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlHTU1FQUNBUUF3RFRFTE1Ba0dBMVVFQXd3Q2FtOHdLakFGQmdNclpYQURJUUFUWFVHZVpOek92QTNLaFMyNAp6aW9OK3d4bWNhbFZ1Z3YrekxRRmRSS05QS0FBTUFVR0F5dGxjQU5CQUR2R1VlMEs0UEYxblJwQzIxL05kMURCClFwWEd2RDAwYVh5M201S0VTbTVic1lhNEZiaGRNTUNrazFQS29OT29iOG0vVitZV1dCVFNCVFFOUU1GSit3ST0KLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==
/apis/apiextensions.k8s.io/v1/customresourcedefinitions:
- metadata: {name: things.a.io}
  spec:
    group: a.io
    scope: Namespaced
    names: {plural: things, kind: Thing}
    versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}, scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas}}
      additionalPrinterColumns: [{name: Mode, type: string, jsonPath: .spec.mode}]
      schema:
        openAPIV3Schema:
          type: object
          properties:
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
            spec:
              type: object
              required: [mode]
              properties:
                mode: {type: string, enum: [a, other]}
                replicas: {type: integer, default: 1, minimum: 0}
                tags: {type: object, additionalProperties: {type: string, maxLength: 5}}
                parts:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items: {type: object, required: [name], properties: {name: {type: string, pattern: "^[a-z]+$"}}}
/apis/a.io/v1/~/things:
- {apiVersion: a.io/v1, kind: Thing, metadata: {name: full}, status: {replicas: 1},
   spec: {mode: a, replicas: 2, tags: {a: b}, parts: [{name: a}]}}
