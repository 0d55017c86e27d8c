internal import HostNetworking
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

/// Writes to the Node what a failing component cannot report itself.
final class NodeReporter: Sendable {
  private static let conditionType = NodeNetworkKey.dnsUnavailable
  private static let backoff = Backoff(initial: .milliseconds(500), maximum: .seconds(15))

  private let plan: NodePlan
  private let logger: Logger
  /// The supervisor's thread writes it, and signals `changes` after each change.
  private let isAvailable = Mutex<Bool?>(nil)
  private let changes = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
  private let withdrawals = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))

  init(_ plan: NodePlan, logger: Logger) { (self.plan, self.logger) = (plan, logger) }

  /// Keeps the condition that takes a failing DNS server out of the endpoints of kube-dns. A node whose server has
  /// never failed gets none. It does not wait.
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

  /// Removes the annotation which says that NetworkPolicies are enforced. A `tern node-network` that works writes it
  /// again. It does not wait.
  func withdrawEnforcement() { withdrawals.continuation.yield() }

  /// Runs until the task is cancelled.
  func run() async {
    await withDiscardingTaskGroup { group in
      group.addTask {
        for await _ in self.changes.stream {
          let level: Logger.Level = self.isAvailable.withLock { $0 } == false ? .warning : .debug
          await self.update("condition \(Self.conditionType)", firstLevel: level, self.writeCondition)
        }
      }
      for await _ in withdrawals.stream {
        await update("annotation \(NodeNetworkKey.policies)", firstLevel: .debug, removeAnnotation)
      }
    }
  }

  /// Tries until it succeeds.
  private func update(
    _ subject: String, firstLevel: Logger.Level, _ write: (Node, KubeClient) async throws -> Void
  ) async {
    var delay = Duration.zero
    while !Task.isCancelled {
      do { return try await withNode(write) } catch {
        logger.log(
          level: delay == .zero ? firstLevel : .debug,
          "cannot update the Node's \(subject), and will try again: \(error)")
      }
      delay = Self.backoff.delay(after: delay)
      try? await Task.sleep(for: delay)
    }
  }

  /// The kubeconfig is read each time, because the kubelet creates and rotates the node's certificate.
  private func withNode(_ body: (Node, KubeClient) async throws -> Void) async throws {
    let threads = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    defer { threads.shutdownGracefully { _ in } }
    var client = try KubeClient(KubeConfig.load(path: plan.kubeconfig), group: threads)
    defer { client.close() }
    client.timeout = .seconds(10)
    let name = try MachineIdentity.nodeName(override: plan.nodeName)
    let path = RequestText.path(Node.resource, namespace: "", name: name)
    try await body(Node(try await client.raw("GET", path).json()), client)
  }

  private func removeAnnotation(from node: Node, _ client: KubeClient) async throws {
    guard node.annotations[NodeNetworkKey.policies] != nil else { return }
    let patch: JSONValue = ["metadata": ["annotations": [NodeNetworkKey.policies: .null]]]
    _ = try await client.raw(
      "PATCH", RequestText.path(Node.resource, namespace: "", name: node.name), body: patch.encoded(),
      contentType: "application/merge-patch+json")
  }

  private func writeCondition(to node: Node, _ client: KubeClient) async throws {
    guard let isAvailable = isAvailable.withLock({ $0 }) else { return }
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
      "PATCH", RequestText.path(Node.resource, namespace: "", name: node.name, subresource: "status"),
      body: patch.json.encoded(), contentType: "application/strategic-merge-patch+json")
  }
}
