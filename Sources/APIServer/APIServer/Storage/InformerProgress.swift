internal import KubeSchema
internal import Synchronization
internal import WatchCache

/// The revision up to which the informer of each resource has delivered its changes.
final class InformerProgress: Sendable {
  private let revisions = Mutex<[GroupResource: Int64]>([:])
  private let expected = Mutex<[GroupResource]>([])

  /// The resource of each informer that was announced by `expect` and has not started.
  var unstarted: [GroupResource] { expected.withLock { $0 } }

  func expect(_ resource: GroupResource) { expected.withLock { $0.append(resource) } }

  func markStarted(_ resource: GroupResource) {
    expected.withLock { expected in
      if let index = expected.firstIndex(of: resource) { expected.remove(at: index) }
    }
  }

  func record(_ resource: GroupResource, _ revision: Int64) { revisions.withLock { $0[resource] = revision } }

  /// Returns when the informer has reached the revision, or after two seconds. It returns at once if no informer
  /// of the resource has synced.
  func wait(for resource: GroupResource, at revision: Int64) async {
    let deadline = ContinuousClock.now + .seconds(2)
    while revisions.withLock({ $0[resource] ?? revision }) < revision, .now < deadline {
      guard (try? await Task.sleep(for: .milliseconds(1))) != nil else { return }
    }
  }

  /// Fails while an informer that had synced gets no changes: the server would decide by outdated roles,
  /// policies or CRDs.
  func check(_ handlers: HandlerTable) -> HealthChecks.Check {
    let crds = GroupResource(group: "apiextensions.k8s.io", resource: "customresourcedefinitions")
    return HealthChecks.Check("informer-sync/watch-cache", .readiness) { [self] in
      let resources = revisions.withLock { Array($0.keys) } + [crds]
      let current = handlers.current
      return resources.compactMap { (current.handler($0)?.cache as? StoreCache)?.refusal }.min()
    }
  }
}
