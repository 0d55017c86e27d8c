internal import KubeObject
internal import KubeTypes

/// What the invariants know of a pod. It is read here anew, so that no helper of the controllers is trusted.
final class PodFacts {
  let uid: String
  let name: String
  let namespace: String
  let labels: JSONObject
  /// The UID of its controller, or empty.
  let owner: String
  let node: String
  let phase: PodPhase
  let isDeleting: Bool
  /// Nil if it is not ready.
  let readySince: Timestamp?
  let cpuMillis: Int
  let priority: Int
  /// Whether it refuses to share a node with another pod of its app.
  let isAntiAffine: Bool
  let json: JSONValue

  init(_ json: JSONValue) {
    self.json = json
    uid = json.uid
    name = json.name
    namespace = json.namespace
    labels = json.labels
    owner = json.controllerUID
    node = json.string(at: "spec", "nodeName")
    phase = PodPhase(rawValue: json.string(at: "status", "phase"))
    isDeleting = json.hasValue(at: "metadata", "deletionTimestamp")
    let ready = json.array(at: "status", "conditions").first { $0.string(at: "type") == "Ready" }
    readySince = ready.flatMap { condition in
      guard condition.string(at: "status") == "True" else { return nil }
      return Timestamp(rfc3339: condition.string(at: "lastTransitionTime")) ?? Timestamp(seconds: 0)
    }
    cpuMillis = json.array(at: "spec", "containers").reduce(0) {
      $0
        + Int($1.optionalString(at: "resources", "requests", "cpu").flatMap { Quantity($0) }?.milliValue ?? 0)
    }
    priority = Int(json.int64(at: "spec", "priority"))
    isAntiAffine = json.hasValue(at: "spec", "affinity", "podAntiAffinity")
  }

  var app: String { labels["app"]?.string ?? "" }
  var isTerminal: Bool { phase == .succeeded || phase == .failed }
  var isActive: Bool { !isTerminal && !isDeleting }
  var isHealthy: Bool { isActive && readySince != nil }

  func isAvailable(after minReadySeconds: Int, at now: Timestamp) -> Bool {
    isActive
      && readySince.map { minReadySeconds == 0 || $0.adding(seconds: Int64(minReadySeconds)) <= now } ?? false
  }

  /// The node that a DaemonSet's pod is made for.
  var pinnedNode: String? {
    let required = Pod(json).spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution
    return required?.nodeSelectorTerms.first?.matchFields.first?.values.first
  }
}

extension JSONValue {
  var owners: [JSONValue] { array(at: "metadata", "ownerReferences") }
  var controllerUID: String { owners.first { $0.bool(at: "controller") }?.string(at: "uid") ?? "" }
}
