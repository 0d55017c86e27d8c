internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// What is left in a terminating namespace after a pass, and the conditions that report it.
struct NamespaceRemains: Sendable {
  /// The estimate, in seconds, for an object that waits for its finalizers.
  private static let finalizerSeconds = 15
  /// A grace period may be of any length, but a pod may stop long before its end.
  private static let maxEstimate = 600

  private var objects: [String: Int] = [:]
  private var finalizers: [String: Int] = [:]
  private var failures: [String] = []
  private var undiscovered: [String] = []
  /// An estimate of the time until the remaining objects are gone.
  private(set) var seconds = 0

  var isEmpty: Bool { objects.isEmpty }
  var hasFailed: Bool { !failures.isEmpty || !undiscovered.isEmpty }

  mutating func failedToDiscover(_ groupVersions: [String]) { undiscovered += groupVersions }
  mutating func failed(_ message: String) { failures.append(message) }

  /// Adds the objects of a resource that still exist after their deletion, `elapsed` seconds after that of the
  /// namespace.
  mutating func add(
    _ resource: GroupVersionResource, _ left: [ObjectMeta], in namespace: String, elapsed: Int
  ) {
    guard !left.isEmpty else { return }
    objects["\(resource.resource).\(resource.group)"] = left.count
    let names = left.flatMap(\.finalizers)
    for name in names { finalizers[name, default: 0] += 1 }
    let grace = left.compactMap(\.deletionGracePeriodSeconds).max() ?? 0
    if elapsed < grace {
      seconds = max(seconds, min(grace, Self.maxEstimate))
    } else if !names.isEmpty {
      seconds = max(seconds, Self.finalizerSeconds)
    } else {
      failures.append("unexpected items still remain in namespace: \(namespace) for gvr: \(resource)")
    }
  }

  /// Returns the namespace's new conditions, or nil if the old ones say the same.
  func conditions(updating old: [NamespaceCondition], at now: Timestamp) -> [NamespaceCondition]? {
    var conditions = old
    for wanted in [discovery, parsing, content, remaining, finalizing] {
      let index = conditions.firstIndex { $0.type == wanted.type }
      let known = index.map { conditions[$0] }
      let status: ConditionStatus = wanted.isTrue ? .true : .false
      let condition = NamespaceCondition.with {
        $0.type = wanted.type
        $0.status = status
        $0.lastTransitionTime = known?.status == status ? known?.lastTransitionTime : now
        $0.reason = wanted.reason
        $0.message = wanted.message
      }
      if let index { conditions[index] = condition } else { conditions.append(condition) }
    }
    return conditions == old ? nil : conditions
  }

  private typealias Report = (type: String, isTrue: Bool, reason: String, message: String)

  private var discovery: Report {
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

  private var parsing: Report {
    (
      "NamespaceDeletionGroupVersionParsingFailure", false, "ParsedGroupVersions",
      "All legacy kube types successfully parsed"
    )
  }

  private var content: Report {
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

  private var remaining: Report {
    let type = "NamespaceContentRemaining"
    guard !objects.isEmpty else { return (type, false, "ContentRemoved", "All content successfully removed") }
    let each = objects.map { "\($0.key) has \($0.value) resource instances" }.sorted()
    return (
      type, true, "SomeResourcesRemain", "Some resources are remaining: " + each.joined(separator: ", ")
    )
  }

  private var finalizing: Report {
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
