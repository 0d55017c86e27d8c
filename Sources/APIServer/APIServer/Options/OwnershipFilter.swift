internal import Catalog
internal import HTTP
internal import KubeObject
internal import KubeSchema

/// A watch with `tern.dev/onlyOwnership=true` may be spared the changes that leave an object's owners,
/// finalizers and deletion as they were. Upstream has no such thing, and ignores the parameter: there each
/// heartbeat and each status is encoded and decoded once more for the garbage collector.
struct OwnershipFilter: Sendable {
  /// Of ObjectMeta: uid, deletionTimestamp, ownerReferences, finalizers.
  private static let fields = [5, 9, 13, 14]

  private let kind: GroupVersionKind
  private let type: TypeID

  /// nil where it isn't asked for, and for custom resources, whose text would have to be read whole.
  init?(_ served: ServedResource, _ query: QueryItems) {
    guard query[WellKnownParameter.onlyOwnership] == "true", case .builtIn(let type) = served.shape else {
      return nil
    }
    kind = served.storedAs
    self.type = type
  }

  /// Of an object's stored bytes before and after. What can't be read here is told.
  func hides(_ old: [UInt8], _ new: [UInt8]) -> Bool {
    guard let before = ownership(old), !before.isEmpty else { return false }
    return before == ownership(new)
  }

  private func ownership(_ stored: [UInt8]) -> [ArraySlice<UInt8>]? {
    guard let envelope = try? Protobuf.open(stored, likely: kind) else { return nil }
    return ProtobufView(stored[envelope.raw], type)["metadata"]?.encoded(fields: Self.fields)
  }
}
