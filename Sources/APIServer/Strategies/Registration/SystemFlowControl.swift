package import KubeObject

/// The levels and schemas of priority and fairness that kube-apiserver 1.36 brings, mandatory and suggested.
package enum SystemFlowControl {
  /// The spec of a mandatory level or schema can't be changed.
  package static func isMandatory(_ object: JSONValue) -> Bool {
    ["exempt", "catch-all"].contains(object.name)
  }

  /// Name, shares of concurrency, percentage that others may borrow, queues, queues that one flow uses.
  private static let limited = [
    ("system", 30, 33, 64, 6), ("node-high", 40, 25, 64, 6), ("leader-election", 40, 0, 16, 4),
    ("workload-high", 40, 50, 128, 6), ("workload-low", 100, 90, 128, 6), ("global-default", 20, 50, 128, 6),
  ]

  package static var levels: [JSONValue] {
    let exempt = level(
      "exempt", ["type": "Exempt", "exempt": ["nominalConcurrencyShares": 0, "lendablePercent": 0]])
    let rest = level(
      "catch-all",
      [
        "type": "Limited",
        "limited": [
          "nominalConcurrencyShares": 5, "lendablePercent": 0, "limitResponse": ["type": "Reject"],
        ],
      ])
    return [exempt, rest]
      + limited.map { name, shares, lendable, queues, hand in
        level(
          name,
          [
            "type": "Limited",
            "limited": [
              "nominalConcurrencyShares": number(shares), "lendablePercent": number(lendable),
              "limitResponse": [
                "type": "Queue",
                "queuing": ["queues": number(queues), "handSize": number(hand), "queueLengthLimit": 50],
              ],
            ],
          ])
      }
  }

  package static var schemas: [JSONValue] {
    let everybody = groups("system:unauthenticated", "system:authenticated")
    let manager = users("system:kube-controller-manager")
    let scheduler = users("system:kube-scheduler")
    let nodes = groups("system:nodes")
    let allAccounts = accounts("*")
    let leases = rule(["get", "create", "update"], "coordination.k8s.io", ["leases"])
    let probes: JSONValue = ["verbs": ["get"], "nonResourceURLs": ["/healthz", "/readyz", "/livez"]]
    let controllers = accounts("endpoint-controller", "endpointslicemirroring-controller")
    return [
      schema("exempt", "exempt", 1, nil, groups("system:masters")),
      schema("catch-all", "catch-all", 10_000, "ByUser", everybody),
      schema("probes", "exempt", 2, nil, everybody, resources: [], paths: [probes]),
      schema(
        "system-leader-election", "leader-election", 100, "ByUser", manager + scheduler + allAccounts,
        resources: [leases], paths: []),
      schema(
        "endpoint-controller", "workload-high", 150, "ByUser", manager + controllers,
        resources: [rule(["get", "create", "update"], "", ["endpoints"])], paths: []),
      schema(
        "workload-leader-election", "leader-election", 200, "ByUser", allAccounts,
        resources: [rule(["get", "create", "update"], "", ["endpoints", "configmaps"]), leases], paths: []),
      schema(
        "system-node-high", "node-high", 400, "ByUser", nodes,
        resources: [
          rule(["*"], "", ["nodes", "nodes/status"], isClusterScoped: true),
          rule(["*"], "coordination.k8s.io", ["leases"]),
        ], paths: []),
      schema("system-nodes", "system", 500, "ByUser", nodes),
      schema("kube-controller-manager", "workload-high", 800, "ByNamespace", manager),
      schema("kube-scheduler", "workload-high", 800, "ByNamespace", scheduler),
      schema("kube-system-service-accounts", "workload-high", 900, "ByNamespace", allAccounts),
      schema("service-accounts", "workload-low", 9000, "ByUser", groups("system:serviceaccounts")),
      schema("global-default", "global-default", 9900, "ByUser", everybody),
    ]
  }

  private static func level(_ name: String, _ spec: JSONValue) -> JSONValue {
    object("PriorityLevelConfiguration", name, spec)
  }

  /// Without rules of its own it is for all that the subjects ask.
  private static func schema(
    _ name: String, _ level: String, _ precedence: Int, _ flows: String?, _ subjects: [JSONValue],
    resources: [JSONValue]? = nil, paths: [JSONValue]? = nil
  ) -> JSONValue {
    var rules: JSONValue = ["subjects": .array(subjects)]
    let resources = resources ?? [rule(["*"], "*", ["*"], isClusterScoped: true)]
    let paths = paths ?? [["verbs": ["*"], "nonResourceURLs": ["*"]]]
    if !resources.isEmpty { rules["resourceRules"] = .array(resources) }
    if !paths.isEmpty { rules["nonResourceRules"] = .array(paths) }
    var spec: JSONValue = [
      "priorityLevelConfiguration": ["name": .string(level)], "matchingPrecedence": number(precedence),
      "rules": [rules],
    ]
    if let flows { spec["distinguisherMethod"] = ["type": .string(flows)] }
    return object("FlowSchema", name, spec)
  }

  private static func rule(
    _ verbs: [JSONValue], _ group: String, _ resources: [JSONValue], isClusterScoped: Bool = false
  ) -> JSONValue {
    var rule: JSONValue = [
      "verbs": .array(verbs), "apiGroups": [.string(group)], "resources": .array(resources),
      "namespaces": ["*"],
    ]
    if isClusterScoped { rule["clusterScope"] = true }
    return rule
  }

  private static func object(_ kind: String, _ name: String, _ spec: JSONValue) -> JSONValue {
    [
      "apiVersion": "flowcontrol.apiserver.k8s.io/v1", "kind": .string(kind),
      "metadata": ["name": .string(name), "annotations": ["apf.kubernetes.io/autoupdate-spec": "true"]],
      "spec": spec,
    ]
  }

  private static func groups(_ names: String...) -> [JSONValue] {
    names.map { ["kind": "Group", "group": ["name": .string($0)]] }
  }

  private static func users(_ names: String...) -> [JSONValue] {
    names.map { ["kind": "User", "user": ["name": .string($0)]] }
  }

  private static func accounts(_ names: String...) -> [JSONValue] {
    names.map {
      ["kind": "ServiceAccount", "serviceAccount": ["namespace": "kube-system", "name": .string($0)]]
    }
  }

  private static func number(_ value: Int) -> JSONValue { .number(JSONNumber(value)) }
}
