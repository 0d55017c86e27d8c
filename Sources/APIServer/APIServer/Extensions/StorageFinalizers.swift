internal import Admission
internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// Removes the finalizers of `StorageProtection` in a cluster that has no controller manager to do so, as `tern up`
/// without nodes. Otherwise no claim could be deleted there.
struct StorageFinalizers: Sendable {
  private static let leases = GroupResource(group: "coordination.k8s.io", resource: "leases")
  /// A controller manager counts as gone when it has not renewed its Lease for this many seconds.
  private static let patience: Int64 = 60

  let context: ServerContext
  let protected: StorageProtection.Protected

  /// Runs until the task is cancelled.
  func run() async {
    guard let handler = context.handlers.current.handler(protected.resource) else { return }
    let pending = PendingObjects(protected.resource, isPending: protected.holds)
    async let informer: Void = CacheInformer(handler: handler).run(pending.observe, hasSynced: {})
    await pending.run(context.handlers, isEnabled: lacksControllerManager, update: released)
    await informer
  }

  private func lacksControllerManager() async -> Bool {
    do {
      let lease = try await context.reader.object(
        Self.leases, namespace: "kube-system", name: "kube-controller-manager", isNewest: true)
      guard let renewed = Timestamp(rfc3339: lease?.string(at: "spec", "renewTime") ?? "") else {
        return true
      }
      return SystemClock.now().seconds - renewed.seconds > Self.patience
    } catch {
      return false
    }
  }

  private func released(_ object: JSONValue) async throws(APIStatus) -> JSONValue {
    let isInUse = try await protected.isInUse(object) { (resource) async throws(APIStatus) -> [JSONValue] in
      try await context.reader.objects(resource, namespace: object.namespace, isNewest: true)
    }
    guard !isInUse else { return object }
    var result = object
    let others = object.array(at: "metadata", "finalizers").filter { $0 != protected.finalizer }
    result.set("metadata", "finalizers", to: .array(others))
    return result
  }
}
