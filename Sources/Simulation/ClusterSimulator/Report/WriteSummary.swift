internal import InMemoryCluster
internal import KubeObject

/// Says in one line what a write changed.
enum WriteSummary {
  private static let maxFields = 8
  private static let ignored: Set = [
    "resourceVersion", "generation", "observedGeneration", "containerStatuses", "startTime", "hostIP",
    "hostIPs",
    "podIPs", "deletionGracePeriodSeconds", "fullyLabeledReplicas", "deployment.kubernetes.io/max-replicas",
    "endpoints.kubernetes.io/last-change-trigger-time",
  ]

  static func text(_ write: ObjectWrite) -> String {
    guard let new = write.new else { return "removed" }
    guard let old = write.old else {
      return "created" + (new.at("spec", "replicas").map { ", replicas=\($0.text)" } ?? "")
    }
    let fields = differences(old, new, name: "")
    if fields.isEmpty { return "updated" }
    return (fields.prefix(maxFields) + (fields.count > maxFields ? ["..."] : [])).joined(separator: " ")
  }

  private static func differences(_ old: JSONValue?, _ new: JSONValue?, name: String) -> [String] {
    guard old != new, !ignored.contains(name) else { return [] }
    if name == "conditions" { return differences(conditions(old), conditions(new), name: "") }
    guard old?.object != nil || new?.object != nil else {
      let text = new.map { $0.string ?? $0.text } ?? "none"
      return ["\(name)=\(text.count > 90 ? text.prefix(90) + "..." : text)"]
    }
    let keys = Set((old?.object?.keys ?? []) + (new?.object?.keys ?? []))
    return keys.sorted().flatMap { differences(old?[$0], new?[$0], name: $0) }
  }

  /// The status of each condition by its type.
  private static func conditions(_ list: JSONValue?) -> JSONValue {
    (list?.array ?? []).reduce(into: [:]) { $0[$1.string(at: "type")] = $1["status"] }
  }
}
