package import Catalog
internal import CustomResources
package import KubeObject
internal import KubeSchema
internal import KubeStorage
package import Registry
internal import Synchronization
package import WatchCache

/// The objects of a watch cache in one version of a CRD that has a conversion webhook.
///
/// The cache holds objects as they are stored, so it never waits for a webhook. Lists and watches convert on
/// their way out. They share the calls that are under way and, for a while, the results: an event costs one
/// call however many watch it.
package final class ConvertedObjects: Sendable {
  private typealias Call = Task<Result<[JSONValue], APIStatus>, Never>

  private let served: ServedResource
  private let codec: ObjectCodec
  /// Under this number a result is kept with its object. Those of encoded events are not negative.
  private let format: Int
  /// The call that converts an object, and its place in that call. A call holds its objects until it has
  /// removed them here, so no identifier is used twice.
  private let calls = Mutex<[ObjectIdentifier: (call: Call, index: Int)]>([:])

  /// Returns nil for a resource without a webhook.
  package init?(_ served: ServedResource, _ codec: ObjectCodec) {
    guard served.converter != nil, let index = served.custom?.index(ofVersion: served.kind.version) else {
      return nil
    }
    self.served = served
    self.codec = codec
    format = -1 - index
  }

  /// Whether an object is stored in another version.
  func isOther(_ item: CachedObject) -> Bool { codec.needsWebhook(item.value) }

  /// Returns the objects in the served version, with nil for each that can't be decoded.
  package func objects(_ items: [CachedObject]) async throws(APIStatus) -> [JSONValue?] {
    var objects: [JSONValue?] = []
    var others: [(place: Int, item: CachedObject, object: JSONValue)] = []
    for (place, item) in items.enumerated() {
      let object = kept(item) ?? (try? codec.decode(item.stored))
      objects.append(object)
      if let object, object.apiVersion != served.kind.apiVersion { others.append((place, item, object)) }
    }
    guard !others.isEmpty else { return objects }
    let sources = calls.withLock { calls in
      // A call may have ended since the look above. It keeps its results before it leaves `calls`.
      others.removeAll { other in
        guard calls[ObjectIdentifier(other.item)] == nil, let object = kept(other.item) else { return false }
        objects[other.place] = object
        return true
      }
      let new = others.filter { calls[ObjectIdentifier($0.item)] == nil }
      if !new.isEmpty {
        let call = start(new.map(\.item), new.map(\.object))
        for (index, other) in new.enumerated() { calls[ObjectIdentifier(other.item)] = (call, index) }
      }
      return others.compactMap { calls[ObjectIdentifier($0.item)] }
    }
    for (other, source) in zip(others, sources) {
      objects[other.place] = try await source.call.value.get()[source.index]
    }
    return objects
  }

  private func kept(_ item: CachedObject) -> JSONValue? {
    item.kept(format: format).flatMap { try? JSONValue.parse($0, limits: .stored) }
  }

  /// The call is a task of its own, because others may wait for it after the client that began it has gone.
  private func start(_ items: [CachedObject], _ objects: [JSONValue]) -> Call {
    Task.detached { [self] in
      defer { calls.withLock { calls in for item in items { calls[ObjectIdentifier(item)] = nil } } }
      do throws(APIStatus) {
        let converted = try await served.convert(objects, to: served.kind.version)
        for (item, object) in zip(items, converted) { _ = item.encoded(format: format) { object.encoded() } }
        return .success(converted)
      } catch {
        return .failure(error)
      }
    }
  }
}
