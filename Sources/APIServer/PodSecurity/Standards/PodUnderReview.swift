internal import KubeObject
internal import ValidationCore

/// The parts of a pod, or of a pod template, that the standards look at.
struct PodUnderReview {
  struct Container {
    let name: String
    let fields: JSONValue
    let securityContext: JSONValue
  }

  let annotations: JSONObject
  let spec: JSONValue
  let securityContext: JSONValue
  /// The init containers, the regular ones and the ephemeral ones, in that order.
  let containers: [Container]

  init(_ pod: JSONValue) {
    let spec = pod.value(at: "spec")
    self.spec = spec
    annotations = pod.annotations
    securityContext = spec.value(at: "securityContext")
    let all: [JSONValue] = Self.containerLists.flatMap { spec.array(at: $0) }
    containers = all.map {
      Container(name: $0.string(at: "name"), fields: $0, securityContext: $0.value(at: "securityContext"))
    }
  }

  static let containerLists: [String] = ["initContainers", "containers", "ephemeralContainers"]

  /// From 1.25, the restricted controls of Linux features don't apply to Windows pods.
  func isExemptAsWindows(in release: Int) -> Bool {
    release >= 25 && spec.string(at: "os", "name") == "windows"
  }

  /// From 1.35, root in a user namespace is allowed (KEP-127).
  func isExemptInUserNamespace(in release: Int) -> Bool {
    release >= 35 && spec.optionalBool(at: "hostUsers") == false
  }

  /// Collects the forbidden values that `find` returns for the security context of each container.
  func offenders(includingPod: Bool = false, _ find: (JSONValue) -> [String]) -> Offenders {
    var found = Offenders()
    if includingPod {
      found.values = find(securityContext)
      found.includesPod = !found.values.isEmpty
    }
    for container in containers { found.add(container.name, find(container.securityContext)) }
    return found
  }

  /// The same for a control that reports no values.
  func offenders(includingPod: Bool = false, where offends: (JSONValue) -> Bool) -> Offenders {
    offenders(includingPod: includingPod) { offends($0) ? [""] : [] }
  }
}

/// The pod and the containers that violate one control, and the values with which they do.
struct Offenders {
  var includesPod = false
  var containers: [String] = []
  var values: [String] = []

  var isEmpty: Bool { !includesPod && containers.isEmpty }
  var distinctValues: [String] { values.sortedUnique() }

  mutating func add(_ container: String, _ forbidden: [String]) {
    guard !forbidden.isEmpty else { return }
    containers.append(container)
    values += forbidden
  }

  /// For example `pod and containers "a", "b"`.
  var subject: String {
    let list = containers.named("container")
    return includesPod ? (containers.isEmpty ? "pod" : "pod and " + list) : list
  }

  /// Returns nil if there is no offender.
  func violation(_ reason: String, _ predicate: @autoclosure () -> String) -> Violation? {
    isEmpty ? nil : Violation(reason, "\(subject) \(predicate())")
  }
}

extension [String] {
  var quoted: String { map { "\"\($0)\"" }.joined(separator: ", ") }
  /// The verb of a sentence whose subject is this list.
  var use: String { count == 1 ? "uses" : "use" }

  func noun(_ singular: String) -> String { count == 1 ? singular : singular + "s" }
  func named(_ singular: String) -> String { "\(noun(singular)) \(quoted)" }
}
