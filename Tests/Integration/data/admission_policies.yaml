# Each case is a policy and a binding that select the objects with the label `case: NAME`.
# `binding` is the binding's spec, `resource` what the policy matches, and the rest is the policy's spec.
validating:
  messages:
    validations:
    - {expression: "object.data.a != 'x'", reason: Forbidden, message: " not x "}
    - {expression: "object.data.a != 'y'", messageExpression: "'got ' + string(object.data.a)", message: unused}
    - {expression: "object.data.a != 'z'", messageExpression: "string(object.data.missing)", reason: RequestEntityTooLarge}
    - {expression: "object.data.a != 'ok'", messageExpression: "'two\\nlines'", message: one line}
  warns:
    binding: {validationActions: [Warn, Audit]}
    validations: [{expression: "object.data.a == 'ok'"}, {expression: "object.data.missing == ''"}]
  fails:
    validations: [{expression: "object.data.missing == ''"}]
  ignores:
    failurePolicy: Ignore
    validations: [{expression: "object.data.missing == ''"}, {expression: "object.data.a != 'x'"}]
  conditions:
    matchConditions:
    - {name: broken, expression: "object.data.a != 'y' || object.data.missing == ''"}
    - {name: not-x, expression: "object.data.a != 'x'"}
    validations: [{expression: "false"}]
  variables:
    variables:
    - {name: a, expression: object.data.a}
    - {name: isX, expression: "variables.a == 'x'"}
    - {name: broken, expression: object.data.missing}
    - {name: letters, expression: "['x', 'y']"}
    validations:
    - {expression: "!variables.isX", messageExpression: "variables.letters.join('+')"}
    - {expression: "variables.a != 'y' || variables.broken == ''"}
  request:
    validations:
    - expression: "false"
      messageExpression: >-
        [request.operation, request.name, request.namespace, request.kind.kind, request.requestResource.resource,
        request.userInfo.username, string(request.dryRun), string(request.options.kind), string(oldObject == null),
        string(object.apiVersion), namespaceObject.metadata.labels.team].join(' ')
  authorizer:
    validations:
    - {expression: "authorizer.requestResource.check('create').allowed()", message: requestResource}
    - {expression: "object.data.a != 'x' || authorizer.serviceAccount('test', 'a').group('').resource('secrets').check('get').allowed()"}
    - {expression: "object.data.a != 'y' || !authorizer.path('/healthz').check('get').allowed()"}
  annotations:
    binding: {validationActions: [Warn]}
    auditAnnotations: [{key: a, valueExpression: "object.data.a == 'x' ? string(object.data.missing) : 'fine'"}]
  costly:
    variables: [{name: text, expression: "'aaaaaaaaaa'.replace('a', 'aaaaaaaaaa').replace('a', 'aaaaaaaaaa').replace('a', 'aaaaaaaaaa')"}]
    validations: [{expression: "object.data.a != 'x' || !object.data.a.replace('x', variables.text).contains(variables.text + 'b')"}]
  param-by-name:
    paramKind: &configMaps {apiVersion: v1, kind: ConfigMap}
    binding: {paramRef: {name: forbids-x, parameterNotFoundAction: Deny}}
    validations: &byParams [{expression: "object.data.a != params.data.a", messageExpression: "string(params.metadata.name)"}]
  param-by-selector:
    paramKind: *configMaps
    binding: {paramRef: {namespace: test, selector: {matchLabels: {forbids: ""}}, parameterNotFoundAction: Deny}}
    validations: *byParams
  param-missing:
    paramKind: *configMaps
    binding: {paramRef: {name: missing, parameterNotFoundAction: Deny}}
    validations: *byParams
  param-optional:
    paramKind: *configMaps
    binding: {paramRef: {name: missing, parameterNotFoundAction: Allow}}
    validations: *byParams
  param-unbound:
    paramKind: *configMaps
    validations: [{expression: "params != null"}]
  param-of-cluster:
    paramKind: {apiVersion: v1, kind: Namespace}
    binding: {paramRef: {name: test, namespace: test, parameterNotFoundAction: Deny}}
    validations: *byParams
  param-of-no-kind:
    paramKind: {apiVersion: none.io/v1, kind: None}
    validations: *byParams
  other-namespace:
    binding: {matchResources: {namespaceSelector: {matchLabels: {team: red}}}}
    validations: [{expression: "false"}]
  excluded:
    binding:
      matchResources:
        excludeResourceRules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: ["*"], resourceNames: [x]}]
    validations: [{expression: "false"}]
  kept:
    validations: [{expression: "oldObject == null", messageExpression: "request.operation + ' ' + string(object == null)"}]
  scale:
    resource: [apps, v1, deployments/scale]
    validations: [{expression: "object.spec.replicas < 5", messageExpression: "string(object.kind)"}]
  equivalent:
    resource: [autoscaling, v1, horizontalpodautoscalers]
    validations: [{expression: "false", messageExpression: "string(object.apiVersion) + ' ' + request.requestKind.version"}]

mutating:
  merges:
    variables: [{name: team, expression: namespaceObject.metadata.labels.team}]
    apply: >-
      Object{metadata: Object.metadata{annotations: {'team': variables.team}}, spec: Object.spec{
      containers: [Object.spec.containers{name: 'side', image: 'side:1'}, Object.spec.containers{name: 'c', tty: true}]}}
  atomic: {apply: "Object{spec: Object.spec{containers: [Object.spec.containers{name: 'c', args: ['a']}]}}"}
  misnamed: {apply: "Object{spec: Object.status{hostname: 'a'}}"}
  undeclared: {apply: "Object{spec: Object.spec{missing: 'a'}}"}
  ignored: {failurePolicy: Ignore, apply: "Object{spec: Object.spec{hostname: object.missing}}"}
  failing: {apply: "Object{spec: Object.spec{hostname: object.missing}}"}
  patches:
    patch: >-
      [JSONPatch{op: 'add', path: '/metadata/labels/' + jsonpatch.escapeKey('a.io/b'), value: 'c'},
      JSONPatch{op: 'add', path: '/spec/containers/-', value: Object.spec.containers{name: 'd', image: 'd'}}]
  tested: {patch: "[JSONPatch{op: 'add', path: '/spec/hostname', value: 'a'}, JSONPatch{op: 'test', path: '/kind', value: 'Node'}]"}
  misspelt: {patch: "[JSONPatch{op: 'add', path: '/spec/hostnam', value: 'a'}]"}
  invalid: {patch: "[JSONPatch{op: 'add', path: '/spec/hostname', value: 'No Good'}]"}
  unmatched:
    matchConditions: [{name: never, expression: "has(object.spec.hostname)"}]
    apply: "Object{spec: Object.spec{hostname: 'a'}}"
  parameters:
    paramKind: *configMaps
    binding: {paramRef: {selector: {matchLabels: {forbids: ""}}, parameterNotFoundAction: Deny}}
    apply: "Object{metadata: Object.metadata{labels: {string(params.metadata.name): ''}}}"
  unconfigured:
    paramKind: *configMaps
    binding: {paramRef: {name: missing, parameterNotFoundAction: Deny}}
    apply: "Object{}"
  reinvoked:
    reinvocationPolicy: IfNeeded
    apply: "Object{spec: Object.spec{hostname: object.spec.?hostname.orValue('') + 'a'}}"

# Each is merged into a valid object of its kind.
invalid:
  validatingadmissionpolicies:
  - {failurePolicy: Maybe, paramKind: {apiVersion: a/b/c, kind: "No Good"}}
  - {paramKind: {apiVersion: "No Good/", kind: ""}, validations: []}
  - {matchConstraints: {excludeResourceRules: [{resourceNames: [a, a, b/c]}]}}
  - {validations: [{expression: "1 +"}, {expression: "object.a"}, {expression: "params.a == 1"}, {expression: " "}]}
  - {validations: [{expression: "true", message: "a\nb", reason: Gone, messageExpression: "authorizer.path('/').check('get').reason()"}]}
  - {validations: [{expression: "request.nam == ''", messageExpression: "1"}, {expression: "true", messageExpression: " "}]}
  - {variables: [{name: in, expression: variables.b}, {name: b, expression: "1"}], validations: [{expression: "variables.b == ''"}]}
  - {auditAnnotations: [{key: a, valueExpression: "1"}, {key: a}, {key: "No Good", valueExpression: "null"}]}
  - {matchConditions: [{name: a, expression: "1"}, {name: a, expression: "variables.a"}, {}]}
  mutatingadmissionpolicies:
  - {reinvocationPolicy: Always, mutations: [{patchType: JSONPatch, applyConfiguration: {}}, {patchType: Other}, {}]}
  - {mutations: [{patchType: JSONPatch, jsonPatch: {expression: "Object{}"}}, {patchType: ApplyConfiguration, applyConfiguration: {expression: "{}"}}]}
  - {matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods]}]}}
  validatingadmissionpolicybindings:
  - {policyName: "No Good", validationActions: [Deny, Warn, Warn, Other]}
  - {paramRef: {name: a/b, selector: {}, parameterNotFoundAction: Other}}
  - {paramRef: {}, validationActions: []}

# Specs of pods, which are tried at each level and at the releases in which the standards changed.
pods:
- {}
- hostNetwork: true
  hostPID: true
  volumes: [{name: a, hostPath: {path: /}}, {name: b, nfs: {server: a, path: /}}, {name: c, emptyDir: {}}]
  securityContext:
    runAsUser: 0
    runAsNonRoot: false
    seccompProfile: {type: Unconfined}
    appArmorProfile: {type: Unconfined}
    seLinuxOptions: {type: container_engine_t, role: r}
    sysctls: [{name: kernel.msgmax, value: "1"}, {name: kernel.shm_rmid_forced, value: "1"}]
  initContainers: [{name: z, image: i, securityContext: {capabilities: {add: [SYS_ADMIN, CHOWN]}, seLinuxOptions: {user: u}}}]
  containers:
  - name: c
    image: i
    ports: [{containerPort: 80}, {containerPort: 443}]
    livenessProbe: {tcpSocket: {host: a.invalid, port: 1}}
    lifecycle: {preStop: {httpGet: {host: b.invalid, port: 1}}}
    securityContext: {privileged: true, runAsUser: 0, capabilities: {add: [NET_RAW]}, seccompProfile: {type: Unconfined}}
- securityContext:
    runAsNonRoot: true
    seccompProfile: {type: RuntimeDefault}
    sysctls: [{name: net.ipv4.tcp_rmem, value: "1"}, {name: net.ipv4.tcp_fin_timeout, value: "1"}]
  containers:
  - {name: c, image: i, securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL], add: [NET_BIND_SERVICE]}}}
- {os: {name: windows}, hostNetwork: true, securityContext: {windowsOptions: {hostProcess: true}}}
- {hostUsers: false, containers: [{name: c, image: i, securityContext: {procMount: Unmasked}}]}
