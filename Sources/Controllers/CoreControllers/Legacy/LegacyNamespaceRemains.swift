internal import KubeObject
internal import KubeSchema

/// What was found in a namespace that is to be emptied, and what of it the namespace's conditions say.
struct LegacyNamespaceRemains: Sendable {
  /// An object whose finalizers run is looked for again after this many seconds.
  static let finalizerSeconds = 15

  private var objects: [String: Int] = [:]
  private var finalizers: [String: Int] = [:]
  private var failures: [String] = []
  private var undiscovered: [String] = []
  /// When the rest may be gone.
  private(set) var seconds = 0

  var isEmpty: Bool { objects.isEmpty }
  var hasFailed: Bool { !failures.isEmpty || !undiscovered.isEmpty }

  mutating func isMissing(groupVersions: [String]) { undiscovered += groupVersions }
  mutating func failed(_ message: String) { failures.append(message) }

  /// `left` are the objects of a resource that are there after all were deleted; `elapsed` seconds after the
  /// namespace was.
  mutating func add(_ resource: GroupVersionResource, _ left: [JSONValue], in namespace: String, elapsed: Int)
  {
    guard !left.isEmpty else { return }
    objects["\(resource.resource).\(resource.group)"] = left.count
    var grace = 0
    var isFinalizing = false
    for object in left {
      grace = max(grace, object.at("metadata", "deletionGracePeriodSeconds")?.int ?? 0)
      for finalizer in object.at("metadata", "finalizers")?.array ?? [] {
        finalizers[finalizer.string ?? "", default: 0] += 1
        isFinalizing = true
      }
    }
    if elapsed < grace {
      seconds = max(seconds, grace)
    } else if isFinalizing {
      seconds = max(seconds, Self.finalizerSeconds)
    } else {
      failures.append("unexpected items still remain in namespace: \(namespace) for gvr: \(resource)")
    }
  }

  /// The namespace's conditions after this; nil where they say it already.
  func conditions(_ old: [JSONValue], _ clock: Timestamp) -> [JSONValue]? {
    var conditions = old
    var hasChanged = false
    for wanted in [discovery, parsing, content, remaining, finalizing] {
      var condition: JSONValue = [
        "type": .string(wanted.type), "status": wanted.isTrue ? "True" : "False",
        "lastTransitionTime": .string(clock.text), "reason": .string(wanted.reason),
        "message": .string(wanted.message),
      ]
      guard let index = conditions.firstIndex(where: { $0["type"]?.string == wanted.type }) else {
        conditions.append(condition)
        hasChanged = true
        continue
      }
      let known = conditions[index]
      if known["status"] == condition["status"] {
        condition["lastTransitionTime"] = known["lastTransitionTime"]
      }
      guard known != condition else { continue }
      conditions[index] = condition
      hasChanged = true
    }
    return hasChanged ? conditions : nil
  }

  private typealias Condition = (type: String, isTrue: Bool, reason: String, message: String)

  private var discovery: Condition {
    let type = "NamespaceDeletionDiscoveryFailure"
    guard !undiscovered.isEmpty else {
      return (type, false, "ResourcesDiscovered", "All resources successfully discovered")
    }
    let each = undiscovered.sorted().map { "\($0): stale GroupVersion discovery: \($0)" }
    return (
      type, true, "DiscoveryFailed",
      "Discovery failed for some groups, \(each.count) failing: unable to retrieve the complete list of server APIs: "
        + each.joined(separator: ", ")
    )
  }

  private var parsing: Condition {
    (
      "NamespaceDeletionGroupVersionParsingFailure", false, "ParsedGroupVersions",
      "All legacy kube types successfully parsed"
    )
  }

  private var content: Condition {
    let type = "NamespaceDeletionContentFailure"
    guard !failures.isEmpty else {
      return (
        type, false, "ContentDeleted", "All content successfully deleted, may be waiting on finalization"
      )
    }
    return (
      type, true, "ContentDeletionFailed",
      "Failed to delete all resource types, \(failures.count) remaining: "
        + failures.sorted().joined(separator: ", ")
    )
  }

  private var remaining: Condition {
    let type = "NamespaceContentRemaining"
    guard !objects.isEmpty else { return (type, false, "ContentRemoved", "All content successfully removed") }
    let each = objects.map { "\($0.key) has \($0.value) resource instances" }.sorted()
    return (
      type, true, "SomeResourcesRemain", "Some resources are remaining: " + each.joined(separator: ", ")
    )
  }

  private var finalizing: Condition {
    let type = "NamespaceFinalizersRemaining"
    guard !finalizers.isEmpty else {
      return (type, false, "ContentHasNoFinalizers", "All content-preserving finalizers finished")
    }
    let each = finalizers.map { "\($0.key) in \($0.value) resource instances" }.sorted()
    return (
      type, true, "SomeFinalizersRemain",
      "Some content in the namespace has finalizers remaining: " + each.joined(separator: ", ")
    )
  }
}
