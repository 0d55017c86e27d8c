internal import Catalog
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import Registry
internal import Sharding
internal import WatchCache

/// The trees of cached objects that admission reads again and again, such as namespaces and policies' parameters.
final class DecodedObjects: Sendable {
  private struct Key: Hashable {
    let object: ObjectIdentifier
    let codec: ObjectIdentifier
  }

  /// It retains the two objects of its key, so that their addresses are not reused.
  private struct Entry {
    let object: CachedObject
    let codec: ObjectCodec
    let tree: JSONValue
  }

  /// Of stored bytes. Beyond it all entries are dropped, and with them those of outdated revisions.
  private static let maxBytes = 4 << 20

  private let state = Published<(entries: [Key: Entry], bytes: Int)>(([:], 0))

  func removeAll() { state.update { $0 = ([:], 0) } }

  /// Returns the object in the version of the codec's resource.
  func tree(of object: CachedObject, _ handler: ResourceHandler) async throws(APIStatus) -> JSONValue {
    let codec = handler.registry.codec
    let key = Key(object: ObjectIdentifier(object), codec: ObjectIdentifier(codec))
    if let tree = state.read({ $0.entries[key]?.tree }) { return tree }
    let tree = try await codec.convert(try codec.decode(object.stored), to: handler.served.kind)
    state.update { state in
      if state.bytes > Self.maxBytes { state = ([:], 0) }
      state.entries[key] = Entry(object: object, codec: codec, tree: tree)
      state.bytes += object.valueCount
    }
    return tree
  }
}
