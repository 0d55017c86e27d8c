internal import InMemoryCluster
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// The garbage collector deletes nothing whose owner exists, and a namespace outlives all that is in it. Neither is
/// ever relaxed.
struct DeletionCheck: WriteCheck {
  /// The objects of each namespace, by UID.
  private var contents: [String: [String: String]] = [:]

  mutating func check(_ write: Write, in audit: Audit) {
    guard let object = write.change.old ?? write.change.new else { return }
    let name = "\(write.change.resource.resource)/\(object.name)"
    contents[object.namespace, default: [:]][object.uid] = write.change.new == nil ? nil : name
    if write.author == .controller("generic-garbage-collector"), write.beginsDeletion {
      checkCollection(of: object, name, audit)
    }
    guard write.change.resource == Namespace.resource, write.change.new == nil else { return }
    audit.world.reach(.namespaceRemoved)
    guard let left = contents[object.name], !left.isEmpty else { return }
    audit.world.violate(
      .namespaces, "namespace \(object.name) was removed and still holds \(left.values.sorted())",
      about: object.name)
  }

  private func checkCollection(of object: JSONValue, _ name: String, _ audit: Audit) {
    audit.world.reach(.garbageCollected)
    let subject = object.labels["app"]?.string ?? ""
    if object.owners.isEmpty {
      return audit.world.violate(.ownership, "\(name) was collected although it has no owner", about: subject)
    }
    // An owner that is deleted in the foreground waits for its dependents to go first.
    let living = object.owners.compactMap { audit.history.current($0.string(at: "uid")) }.first {
      !isDeletedInForeground($0, audit)
    }
    guard let living else { return }
    audit.world.violate(
      .ownership, "\(name) was collected although its owner \(living.kind) \(living.name) exists",
      about: subject)
  }

  private func isDeletedInForeground(_ owner: JSONValue, _ audit: Audit) -> Bool {
    audit.history.recent(Unstructured.self, owner.uid).contains {
      $0.isDeleting && $0.metadata.finalizers.contains("foregroundDeletion")
    }
  }
}
