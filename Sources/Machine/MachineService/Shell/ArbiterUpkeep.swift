internal import ArbiterNode
internal import EtcdAPI
internal import EtcdClient
internal import FailureDetection
internal import KubeObject
internal import Logging
internal import MachineMembership
internal import MachineState
internal import NIOCore
internal import StoreAdministration

/// What an arbiter's service does beside running the member. It shares the service's process, which saves memory.
struct ArbiterUpkeep: Sendable {
  private static let interval = Duration.milliseconds(500)
  /// For the masters' responses. The one whose silence has caused the election must not delay the transfer, and one that
  /// is slow gets the second.
  private static let probeTimeouts = [Duration.milliseconds(250), .seconds(2)]

  let machine: Machine

  /// Runs until the task is cancelled.
  func run() async {
    let node = ArbiterNode(
      name: machine.configuration.name, addresses: machine.configuration.addresses,
      kubeconfig: machine.layout.nodeKubeconfig, directory: machine.layout.nodeDirectory,
      logger: machine.logger)
    let pings = await respondToSearches()
    await withDiscardingTaskGroup { group in
      group.addTask {
        await RetryLoop.run("keep the arbiter's Node", logger: machine.logger) { try await node.run() }
      }
      await RetryLoop.run(
        "hand the store's leadership to a master", logger: machine.logger, declineLeadership)
    }
    await pings.stop()
  }

  /// A master that misses others looks for them with a broadcast to the API servers' ping port (`MasterSearch`).
  private func respondToSearches() async -> PingResponder {
    let any = try? SocketAddress(
      ipAddress: machine.configuration.address.isIPv6 ? "::" : "0.0.0.0", port: MachineLayout.apiServerPort)
    return await PingResponder.start(
      on: [any].compactMap(\.self), logger: machine.logger, condition: { .unfit })
  }

  /// Its low priority loses it most elections, but it must win one if it alone has the newest log. Raft would then
  /// leave it the leader, so it transfers that as soon as a master can have it.
  private func declineLeadership() async throws {
    try await machine.withStore(on: [machine.asMaster]) { own in
      while true {
        try await Task.sleep(for: Self.interval)
        let status = try await own.status()
        guard status.leader == status.header.memberID else { continue }
        try await transferLeadership(of: own)
      }
    }
  }

  private func transferLeadership(of own: EtcdClient) async throws {
    for timeout in Self.probeTimeouts {
      let view = try await MembershipView.observe(from: machine, .store, timeout: timeout)
      for heir in view.heirsOfArbiter where (try? await own.moveLeader(to: heir.id)) != nil {
        return machine.logger.notice("handed the store's leadership to \(heir.name)")
      }
    }
  }
}
