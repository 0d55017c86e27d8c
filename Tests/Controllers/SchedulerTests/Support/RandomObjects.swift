import Bytes
import KubeObject
import KubeTypes

/// Generates nodes and pods from few labels, so that their constraints often meet.
struct RandomObjects {
  private static let keys = ["kubernetes.io/hostname", "topology.kubernetes.io/zone", "rack"]

  var random: SplitMix64

  mutating func pick<Value>(_ values: [Value]) -> Value {
    values[Int.random(in: values.indices, using: &random)]
  }

  mutating func oneIn(_ count: Int) -> Bool { Int.random(in: 0..<count, using: &random) == 0 }

  mutating func node(_ name: String) -> Node {
    var node = Node()
    node.metadata.name = name
    for (key, value) in zip(Self.keys, [name, pick(["a", "b", "c"]), pick(["r1", "r2"])]) where !oneIn(8) {
      node.metadata.labels[key] = value
    }
    if oneIn(3) {
      node.spec.taints = [Taint(["key": "special", "effect": pick(["NoSchedule", "PreferNoSchedule"])])]
    }
    node.status.allocatable = [
      "cpu": Quantity(pick([2, 8])), "memory": Quantity(8 << 30), "pods": Quantity(8),
    ]
    if oneIn(3) { node.status.images = [ContainerImage(["names": ["app:1"], "sizeBytes": 800_000_000])] }
    return node
  }

  mutating func labels() -> FieldMap<String> {
    ["app": pick(["web", "db"]), "tier": pick(["front", "back"])]
  }

  mutating func pod() -> Pod {
    var container: JSONValue = ["name": "app", "image": pick(["app:1", "app:2"])]
    container.set(
      "resources", "requests", to: ["cpu": pick(["0", "100m", "1"]), "memory": pick(["0", "1Gi"])])
    if oneIn(8) { container["ports"] = [["hostPort": 80]] }
    var spec: JSONValue = ["containers": [container]]
    if oneIn(2) { spec["tolerations"] = [["key": "special", "operator": "Exists"]] }
    if oneIn(5) { spec["nodeSelector"] = ["rack": "r1"] }
    if oneIn(4) {
      let zone: JSONValue = ["key": .string(Self.keys[1]), "operator": "In", "values": ["a"]]
      let preference: JSONValue = ["weight": 10, "preference": ["matchExpressions": [zone]]]
      spec.set(
        "affinity", "nodeAffinity", "preferredDuringSchedulingIgnoredDuringExecution", to: [preference])
    }
    for kind in ["podAffinity", "podAntiAffinity"] {
      if oneIn(6) {
        spec.set(
          "affinity", kind, "requiredDuringSchedulingIgnoredDuringExecution",
          to: oneIn(3) ? [term(), term()] : [term()])
      }
      if oneIn(4) {
        let weighted: JSONValue = ["weight": pick([1, 30]), "podAffinityTerm": term()]
        spec.set("affinity", kind, "preferredDuringSchedulingIgnoredDuringExecution", to: [weighted])
      }
    }
    if oneIn(2) {
      spec["topologySpreadConstraints"] = oneIn(2) ? [constraint(), constraint()] : [constraint()]
    }
    var pod = Pod(["spec": spec])
    pod.metadata.namespace = pick(["one", "one", "two"])
    pod.metadata.labels = labels()
    return pod
  }

  private mutating func selector() -> JSONValue {
    let both: JSONValue = ["key": "app", "operator": "In", "values": ["web", "db", "web"]]
    let other: JSONValue = ["key": "tier", "operator": "NotIn", "values": ["back"]]
    let app: JSONValue = ["matchLabels": ["app": pick(["web", "db"])]]
    let choices: [JSONValue] = [
      app, app, ["matchLabels": labels().fieldJSON], ["matchExpressions": [pick([both, other])]],
    ]
    return oneIn(10) ? pick([[:], .null]) : pick(choices)
  }

  private mutating func term() -> JSONValue {
    var term: JSONValue = ["topologyKey": .string(pick(Self.keys)), "labelSelector": selector()]
    if oneIn(4) { term["namespaces"] = ["one", "two"] }
    if oneIn(4) { term["namespaceSelector"] = ["matchLabels": ["tier": "front"]] }
    return term
  }

  private mutating func constraint() -> JSONValue {
    var constraint: JSONValue = ["topologyKey": .string(pick(Self.keys)), "labelSelector": selector()]
    constraint["maxSkew"] = pick([1, 1, 2])
    constraint["minDomains"] = pick([1, 1, 3])
    constraint["whenUnsatisfiable"] = pick(["DoNotSchedule", "ScheduleAnyway"])
    constraint["nodeAffinityPolicy"] = pick(["Honor", "Ignore"])
    constraint["nodeTaintsPolicy"] = pick(["Honor", "Ignore"])
    return constraint
  }
}
