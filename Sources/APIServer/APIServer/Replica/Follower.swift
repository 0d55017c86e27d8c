internal import KubeDiscovery
internal import KubeObject
internal import WatchCache

/// Tells of every object of a resource, and then of every change, to one who keeps what it needs of them.
struct Follower: Sendable {
  /// nil: it is gone.
  typealias Change = @Sendable (_ namespace: String, _ name: String, _ object: JSONValue?) async -> Void

  let endpoint: ResourceEndpoint

  /// Until the task is cancelled. `isInStep` is called once all that was there at the start has been told.
  func run(_ change: Change, isInStep: @Sendable () -> Void) async {
    /// What was told of, by key: after a break the new state may lack some of it.
    var known: Set<[UInt8]> = []
    var isFirst = true
    while !Task.isCancelled {
      do throws(CacheFailure) {
        let request = WatchRequest(
          scope: CacheScope(prefix: Array(ObjectScope(endpoint.served).keyPrefix.utf8)),
          start: .state(.any, endBookmark: true), bookmarks: true)
        let watcher = try await endpoint.cache.watch(request)
        defer { watcher.cancel() }
        var fresh: Set<[UInt8]>? = []
        while let events = try await watcher.next() {
          for event in events {
            switch event {
            case .added(let object), .modified(let object):
              known.insert(object.key)
              fresh?.insert(object.key)
              await tell(object.key, KeptObject(object), change)
            case .deleted(let object, _):
              known.remove(object.key)
              await tell(object.key, nil, change)
            case .bookmark(_, endsInitialEvents: true):
              for key in known.subtracting(fresh ?? known) { await tell(key, nil, change) }
              if let fresh { known = fresh }
              fresh = nil
              if isFirst { isInStep() }
              isFirst = false
            case .bookmark: break
            }
          }
        }
      } catch {
        // The store doesn't answer, or this watcher was too slow: it begins anew.
      }
      try? await Task.sleep(for: .milliseconds(200))
    }
  }

  private func tell(_ key: [UInt8], _ kept: KeptObject?, _ change: Change) async {
    let scope = ObjectScope(endpoint.served, key: key)
    // An object that can't be read counts for nothing, as one that isn't there.
    let object = kept.flatMap { try? endpoint.registry.codec.decode($0) }
    await change(scope.namespace, scope.name, object)
  }
}
