internal import KubeObject
internal import KubeSchema

/// What an object says of one that it belongs to.
struct LegacyOwnerReference: Sendable, Hashable {
  let id: LegacyObjectID
  let uid: String
  let kind: GroupVersionKind
  let name: String
  let isBlocking: Bool

  init?(_ value: JSONValue) {
    guard let uid = value["uid"]?.string, !uid.isEmpty else { return nil }
    self.uid = uid
    id = LegacyObjectID(uid)
    let version = value.apiVersion
    let slash = version.firstIndex(of: "/")
    kind = GroupVersionKind(
      group: slash.map { String(version[..<$0]) } ?? "",
      version: slash.map { String(version[version.index(after: $0)...]) } ?? version, kind: value.kind)
    name = value["name"]?.string ?? ""
    isBlocking = value["blockOwnerDeletion"]?.bool ?? false
  }

  static func all(of object: JSONValue) -> [LegacyOwnerReference] {
    (object.at("metadata", "ownerReferences")?.array ?? []).compactMap(LegacyOwnerReference.init)
  }
}
