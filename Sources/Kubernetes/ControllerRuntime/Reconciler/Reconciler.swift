package import KubeObject
package import KubeSchema

/// A controller's decisions, without I/O. `ControllerManager` runs it.
///
/// A key is not reconciled again before its plan is finished and the cache shows that plan's writes, so a
/// reconciler keeps no expectations. That covers the resources of `register`. Any state that it does keep is reset when leadership begins.
package protocol Reconciler: Sendable {
  /// Where a plan continues once its requests are answered.
  associatedtype Step: Sendable = Never

  /// Upstream's name for `--controllers`, such as `deployment-controller`.
  var name: String { get }
  /// Upstream's service account in kube-system, or empty for the manager's own identity. Defaults to `name`.
  var serviceAccount: String { get }
  /// The component that Events name as their source. Defaults to `name`.
  var eventSource: String { get }
  /// Upstream's label in the work queue metrics. Defaults to `name` without `-controller`.
  var queueName: String { get }

  func register(_ watches: inout Watches)

  /// Receives the changes of `Watches.observe` and `ReconcilePlan.subscribe`, which the cache already shows, and
  /// returns the keys to reconcile.
  mutating func observe(_ change: CacheChange, in context: ReconcileContext) -> [ObjectKey]

  /// A resource of `ReconcilePlan.subscribe` has been listed, and all of its objects have gone to `observe`.
  mutating func didSync(_ resource: GroupVersionResource, in context: ReconcileContext) -> [ObjectKey]

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step>

  /// Continues a plan that called `resume(at:)`. There is one response for each request that was sent, in the
  /// order of `ReconcilePlan.requests`. Failures are retried only if the returned plan says so. The cache may
  /// not show the writes yet.
  mutating func resume(
    _ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<Step>
}

extension Reconciler {
  package var serviceAccount: String { name }
  package var eventSource: String { name }

  package var queueName: String {
    let suffix = "-controller"
    return name.hasSuffix(suffix) ? String(name.dropLast(suffix.count)) : name
  }

  package mutating func observe(_ change: CacheChange, in context: ReconcileContext) -> [ObjectKey] { [] }

  package mutating func didSync(_ resource: GroupVersionResource, in context: ReconcileContext) -> [ObjectKey]
  {
    []
  }
}

extension Reconciler where Step == Never {
  package mutating func resume(
    _ key: ObjectKey, at step: Never, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<Never> {}
}

/// What a reconciler may read. Don't store it: the cache would be copied at its next change.
package struct ReconcileContext: Sendable {
  package var cache: Cache
  package var now: Timestamp
  /// The monotonic clock.
  package var uptime: Duration
  /// Whether the key that is being reconciled may send many requests now. See `ReconcilePlan.waitForTurn`.
  package var hasTurn = true

  package init(cache: Cache, now: Timestamp, uptime: Duration = .zero) {
    self.cache = cache
    self.now = now
    self.uptime = uptime
  }
}
