internal import Admission
internal import Catalog
internal import Host
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import Synchronization
internal import WebhookClient

/// The calls that heartbeats make to one webhook that fails open, under the rules of `HeartbeatTimeout`.
final class HeartbeatCalls: Sendable {
  typealias Post = @Sendable (ConnectionCheck?) async throws(WebhookError) -> JSONValue

  private let timeout = Mutex(HeartbeatTimeout())

  /// Returns the result of `post`, or throws as soon as the webhook counts as silent.
  func run(_ post: @escaping Post) async throws(WebhookError) -> JSONValue {
    let start = Clocks.uptime
    let wait = timeout.withLock { $0.wait(at: start) }
    let (results, sink) = AsyncStream.makeStream(of: Result<JSONValue, WebhookError>.self)
    let isConnectable = Atomic(false)
    let check = ConnectionCheck(after: wait.checkAfter) { isConnectable.store(true, ordering: .relaxed) }
    // The task outlives the request, so that a client which gives up early still teaches something.
    Task.detached { @Sendable in
      // Each child returns whether the other one should end.
      await withTaskGroup(of: Bool.self) { group in
        group.addTask {
          sink.yield(await self.call(post, wait.ifConnectable > wait.atLeast ? check : nil, since: start))
          return true
        }
        group.addTask { @Sendable in
          try? await Task.sleep(for: wait.atLeast)
          if isConnectable.load(ordering: .relaxed) {
            try? await Task.sleep(for: wait.ifConnectable - wait.atLeast)
          }
          if Task.isCancelled { return true }
          let keepsCall = self.timeout.withLock { timeout in
            timeout.recordSilence(since: start)
            return timeout.keepsCall(at: Clocks.uptime)
          }
          sink.yield(
            .failure(WebhookError("it is silent, and a heartbeat does not wait for it", cause: .timeout)))
          return !keepsCall
        }
        for await endsOther in group where endsOther { group.cancelAll() }
      }
    }
    for await result in results { return try result.get() }
    throw WebhookError("context canceled")
  }

  private func call(_ post: Post, _ check: ConnectionCheck?, since start: Duration) async
    -> Result<JSONValue, WebhookError>
  {
    do {
      let response = try await post(check)
      timeout.withLock { $0.recordResponse(after: Clocks.uptime - start, at: Clocks.uptime) }
      return .success(response)
    } catch {
      if error.cause == .timeout { timeout.withLock { $0.recordSilence(since: start) } }
      return .failure(error)
    }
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
