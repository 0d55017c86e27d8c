internal import Catalog
internal import HTTP
internal import KubeAccess
internal import KubeObject
internal import KubeStorage
internal import Registry
internal import WatchCache

extension ResourceHandler {
  /// One object. What it is read from follows the version that the client asks for: the store itself for the
  /// newest, and this replica's copy for any that is new enough.
  func get(_ call: APICall, subresource: String = "") async throws(APIStatus) -> WebResponse {
    let format = try call.format(offer(.one))
    let scope = scope(call.info, subresource: subresource)
    let stored: StoredObject
    switch try VersionText.match(call.query["resourceVersion"] ?? "", nil) {
    case .consistent, .exact: stored = try await registry.read(scope)
    case let match:
      do {
        guard let found = try await cache.get(Array(scope.key.utf8), version: match).object else {
          throw scope.notFound()
        }
        stored = found.stored
      } catch let error as CacheFailure {
        throw error.status
      } catch let error as APIStatus {
        throw error
      } catch {
        throw .internalError("\(error)")
      }
    }
    try await RequestWork.offload(ifLarge: stored.value.count)
    let writer = try writer(format, call.query)
    return Responses.body(
      200, contentType: format.contentType(stream: false),
      try await writer.convertedBody(stored, key: scope.key))
  }
}

/// Resource versions as clients write them.
enum VersionText {
  /// Throws 400 for what is no version.
  static func match(_ text: String, _ match: ListOptions.Match?) throws(APIStatus) -> VersionMatch {
    if text.isEmpty { return .consistent }
    guard let revision = Int64(text), revision >= 0 else {
      throw .badRequest("Invalid value: \"\(text)\": strconv.ParseUint: parsing \"\(text)\": invalid syntax")
    }
    if revision == 0 { return .any }
    return match == .exact ? .exact(revision) : .notOlderThan(revision)
  }
}

extension CacheFailure {
  var status: APIStatus {
    switch self {
    case .expired(let requested, let oldest):
      .expired("too old resource version: \(requested) (\(oldest))")
    case .tooLargeVersion(let requested, let current):
      .tooLargeResourceVersion(
        asked: UInt64(clamping: requested), current: UInt64(clamping: current), retryAfter: 1)
    case .tooSlow: .expired("the watcher is too slow and has fallen behind")
    case .store(let failure): failure.readStatus
    case .stopped:
      .serviceUnavailable("the server is shutting down or reloading this resource", retryAfter: 1)
    }
  }
}
