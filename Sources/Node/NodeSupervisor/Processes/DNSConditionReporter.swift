internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import Logging
internal import MachineIdentity
internal import NIOCore
internal import NIOPosix
internal import Synchronization
internal import Timing

/// Keeps the Node's condition that takes a failing DNS server out of the endpoints of kube-dns. The server cannot
/// report that itself. A node whose server has never failed gets no condition.
final class DNSConditionReporter: Sendable {
  private static let conditionType = "tern.dev/DNSUnavailable"
  private static let backoff = Backoff(initial: .milliseconds(500), maximum: .seconds(15))

  private let plan: NodePlan
  private let logger: Logger
  /// The supervisor's thread writes it, and signals `changes` after each change.
  private let isAvailable = Mutex<Bool?>(nil)
  private let changes = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))

  init(_ plan: NodePlan, logger: Logger) { (self.plan, self.logger) = (plan, logger) }

  /// Does not wait.
  func report(_ health: DNSHealth) {
    guard isAvailable.withLock({ exchange(&$0, with: health.isAvailable) }) != health.isAvailable else {
      return
    }
    if health.isAvailable == false {
      logger.error(
        "dns keeps failing, so this node's pods are sent to the other nodes; see its messages above")
    }
    changes.continuation.yield()
  }

  /// Runs until the task is cancelled.
  func run() async {
    for await _ in changes.stream {
      var delay = Duration.zero
      while !Task.isCancelled, let isAvailable = isAvailable.withLock({ $0 }) {
        do {
          try await write(isAvailable: isAvailable)
          break
        } catch {
          logger.log(
            level: delay == .zero && !isAvailable ? .warning : .debug,
            "cannot update the Node's condition \(Self.conditionType), and will try again: \(error)")
        }
        delay = Self.backoff.delay(after: delay)
        try? await Task.sleep(for: delay)
      }
    }
  }

  /// The kubeconfig is read each time, because the kubelet creates and rotates the node's certificate.
  private func write(isAvailable: Bool) async throws {
    let threads = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    defer { threads.shutdownGracefully { _ in } }
    var client = try KubeClient(KubeConfig.load(path: plan.kubeconfig), group: threads)
    defer { client.close() }
    client.timeout = .seconds(10)
    let name = try MachineIdentity.nodeName(override: plan.nodeName)
    let node = Node(
      try await client.raw("GET", RequestText.path(Node.resource, namespace: "", name: name)).json())
    let wasAvailable = !node.status.conditions.contains {
      $0.type == Self.conditionType && $0.status == .true
    }
    guard wasAvailable != isAvailable else { return }
    let now = Timestamp.now()
    let condition = NodeCondition.with {
      ($0.type, $0.status) = (Self.conditionType, ConditionStatus(!isAvailable))
      $0.reason = isAvailable ? "ServerRunning" : "ServerFailing"
      $0.message = isAvailable ? "tern dns is running" : "tern dns keeps failing; see the log of tern node"
      ($0.lastHeartbeatTime, $0.lastTransitionTime) = (now, now)
    }
    var patch = Node()
    patch.status.conditions = [condition]
    _ = try await client.raw(
      "PATCH", RequestText.path(Node.resource, namespace: "", name: name, subresource: "status"),
      body: patch.json.encoded(), contentType: "application/strategic-merge-patch+json")
  }
}
