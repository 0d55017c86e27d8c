internal import Catalog
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import Registry
internal import WatchCache

/// Reports every object of a resource in the watch cache, and then every change, to a callback.
///
/// `SyncBarrier` waits for every running informer, so a change must have taken effect when the callback returns.
struct CacheInformer: Sendable {
  /// nil: it is gone.
  typealias Change = @Sendable (_ namespace: String, _ name: String, _ object: JSONValue?) async -> Void

  let handler: ResourceHandler
  /// Empty for all.
  var namespace = ""
  /// Pods are reported only as far as their `PodGrants` go, and those without a node count as absent.
  var onlyPodGrants = false
  /// Is called once the cache knows of this informer.
  var onStart: @Sendable () -> Void = {}
  /// Gets the revision up to which everything has been reported.
  var onProgress: @Sendable (Int64) -> Void = { _ in }

  /// Returns what messages call an informer of this resource.
  static func name(_ resource: GroupResource) -> String { "the informer of \(resource)" }

  /// Until the task is cancelled. `hasSynced` is called once all that was there at the start has been told.
  func run(_ change: Change, hasSynced: @Sendable () -> Void) async {
    /// What was told of, by key: after a break the new state may lack some of it.
    var known: Set<[UInt8]> = []
    var isFirst = true
    let consumer = CacheConsumer(name: Self.name(handler.served.groupResource), of: handler.cache)
    defer { consumer.close() }
    onStart()
    while !Task.isCancelled {
      do throws(CacheFailure) {
        var scope = CacheScope(
          prefix: Array(ObjectScope(handler.served, namespace: namespace).keyPrefix.utf8))
        scope.includesPrevious = onlyPodGrants
        let request = WatchRequest(scope: scope, start: .state(.any, endBookmark: true), bookmarks: true)
        let watcher = try await consumer.watch(request)
        defer { watcher.cancel() }
        var fresh: Set<[UInt8]>? = []
        while let events = try await watcher.next() {
          for event in events {
            switch event {
            case .added(let object), .modified(let object), .replaced(_, let object):
              known.insert(object.key)
              fresh?.insert(object.key)
              let previous: CachedObject? = if case .replaced(let old, _) = event { old } else { nil }
              await report(object, after: previous, change)
              if fresh == nil { onProgress(object.modRevision) }
            case .deleted(let object, let revision):
              known.remove(object.key)
              await notify(object.key, nil, change)
              onProgress(revision)
            case .bookmark(let revision, endsInitialEvents: true):
              for key in known.subtracting(fresh ?? known) { await notify(key, nil, change) }
              if let fresh { known = fresh }
              fresh = nil
              onProgress(revision)
              if isFirst { hasSynced() }
              isFirst = false
              consumer.recordProcessed(upTo: revision)
            case .bookmark(let revision, _): consumer.recordProcessed(upTo: revision)
            }
          }
        }
      } catch {
        // The store doesn't answer, or this watcher was too slow: it begins anew.
      }
      try? await Task.sleep(for: .milliseconds(200))
    }
  }

  /// An object that can't be read counts for nothing, as one that isn't there.
  private func report(_ object: CachedObject, after previous: CachedObject?, _ change: Change) async {
    if onlyPodGrants {
      guard let node = object.field("spec.nodeName"), !node.isEmpty else {
        return await notify(object.key, nil, change)
      }
      if let grants = PodGrants(object) {
        if let previous, previous.field("spec.nodeName") == node, PodGrants(previous) == grants { return }
        return await notify(object.key, grants.pod, change)
      }
    }
    await notify(object.key, try? handler.registry.codec.decode(object.stored), change)
  }

  private func notify(_ key: [UInt8], _ object: JSONValue?, _ change: Change) async {
    let scope = ObjectScope(handler.served, key: key)
    await change(scope.namespace, scope.name, object)
  }
}
