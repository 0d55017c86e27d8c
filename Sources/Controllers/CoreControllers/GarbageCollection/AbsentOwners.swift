internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// Owners that are known to be gone for good, since no UID is used twice. This spares a request for each of their
/// dependents, and still answers after the CRD of an owner has been deleted too.
struct AbsentOwners: Sendable {
  /// An owner is absent only from the place that was looked at: a reference with a wrong name or namespace says
  /// nothing about the object that has this UID.
  private struct Entry: Hashable {
    let uid: String
    let group: String
    let kind: String
    let key: ObjectKey
  }

  private static let generationSize = 5000

  private var recent: Set<Entry> = []
  private var older: Set<Entry> = []

  mutating func insert(_ uid: String, kind: GroupVersionKind, key: ObjectKey) {
    if recent.count >= Self.generationSize { (older, recent) = (recent, []) }
    recent.insert(Entry(uid: uid, group: kind.group, kind: kind.kind, key: key))
  }

  /// - Parameter namespace: That of the dependent. Its owner is in the same one, or is cluster-scoped.
  func contains(_ reference: OwnerReference, from namespace: String) -> Bool {
    let kind = reference.groupVersionKind
    return [namespace, ""].contains { namespace in
      let key = ObjectKey(namespace: namespace, name: reference.name)
      let entry = Entry(uid: reference.uid, group: kind.group, kind: kind.kind, key: key)
      return recent.contains(entry) || older.contains(entry)
    }
  }
}
