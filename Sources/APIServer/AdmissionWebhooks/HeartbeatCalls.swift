internal import Admission
internal import Catalog
internal import Host
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import Synchronization
internal import WebhookClient

/// The calls that heartbeats make to one webhook that fails open, under the rules of `HeartbeatPatience`.
final class HeartbeatCalls: Sendable {
  typealias Post = @Sendable (ConnectionCheck?) async throws(WebhookError) -> JSONValue

  private let patience = Mutex(HeartbeatPatience())

  /// Returns the result of `post`, or throws as soon as the webhook counts as silent.
  func run(_ post: @escaping Post) async throws(WebhookError) -> JSONValue {
    let start = Clocks.uptime
    let wait = patience.withLock { $0.wait(at: start) }
    let (results, sink) = AsyncStream.makeStream(of: Result<JSONValue, WebhookError>.self)
    let isConnectable = Atomic(false)
    let check = ConnectionCheck(after: wait.checkAfter) { isConnectable.store(true, ordering: .relaxed) }
    // The tasks outlive the request, so that a client which gives up early still teaches something.
    let call = Task.detached {
      do throws(WebhookError) {
        let response = try await post(wait.ifConnectable > wait.atLeast ? check : nil)
        self.patience.withLock { $0.recordResponse(after: Clocks.uptime - start, at: Clocks.uptime) }
        sink.yield(.success(response))
      } catch {
        if error.cause == .timeout { self.patience.withLock { $0.recordSilence(since: start) } }
        sink.yield(.failure(error))
      }
    }
    let timer = Task.detached {
      try await Task.sleep(for: wait.atLeast)
      if isConnectable.load(ordering: .relaxed) {
        try await Task.sleep(for: wait.ifConnectable - wait.atLeast)
      }
      let goesOn = self.patience.withLock { patience in
        patience.recordSilence(since: start)
        return patience.keepsCall(at: Clocks.uptime)
      }
      sink.yield(
        .failure(WebhookError("it is silent, and a heartbeat does not wait for it", cause: .timeout)))
      if !goesOn { call.cancel() }
    }
    Task.detached {
      await call.value
      timer.cancel()
    }
    for await result in results { return try result.get() }
    throw WebhookError("context canceled")
  }
}

extension AdmissionRequest {
  private static let leases = GroupResource(group: "coordination.k8s.io", resource: "leases")
  private static let electedUsers: Set = [
    "system:kube-scheduler", "system:kube-controller-manager", "system:cloud-controller-manager",
  ]

  /// Whether a kubelet updates its Lease, or an elected component one in kube-system.
  var isHeartbeat: Bool {
    guard operation == .update, scope.served.name.groupResource == Self.leases else { return false }
    if scope.namespace == "kube-node-lease" { return user.name == "system:node:\(scope.name)" }
    return scope.namespace == "kube-system" && Self.electedUsers.contains(user.name)
  }
}
