internal import ComponentHost
internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import Logging
internal import Timing

/// Lengthens the node's Lease when the kubelet is stopped, until the next kubelet renews it.
///
/// A restart on a busy machine can take longer than the Lease. The node would then lose its LoadBalancer addresses and
/// their connections, although its pods run. If the machine is lost meanwhile, its neighbors still notice.
struct RestartLease {
  /// That of upstream's kubelet, which gets the controller's own grace period.
  private static let seconds = 40
  /// From the default on. An operator who has made the Lease shorter wants a stop noticed soon.
  private static let lengthened = Duration.seconds(10)..<Duration.seconds(seconds)
  /// The stop waits no longer for an API that may be down.
  private static let timeout = Duration.seconds(3)

  private let key: ObjectKey

  /// Returns nil if the Lease is to stay as it is.
  init?(node: String, duration: Duration) {
    guard Self.lengthened.contains(duration) else { return nil }
    key = ObjectKey(namespace: "kube-node-lease", name: node)
  }

  /// It also works in a task that has been cancelled.
  func write(with client: KubeClient, logger: Logger) async {
    await Task {
      do {
        try await withTimeout(Self.timeout, throwing: APIStatus.timeout("the API did not respond")) {
          // After slow renewals it may be longer already.
          let stored = Lease(try await client.perform(.get(Lease.resource, key)).get())
          guard stored.spec.leaseDurationSeconds ?? 0 < Self.seconds else { return }
          let patch = Lease.with { $0.spec.leaseDurationSeconds = Self.seconds }
          _ = try await client.perform(.patch(Lease.resource, key, uid: "", .merge, patch.json)).get()
        }
      } catch {
        logger.info("cannot lengthen the Lease for a restart, so the node may become not ready: \(error)")
      }
    }.value
  }
}
