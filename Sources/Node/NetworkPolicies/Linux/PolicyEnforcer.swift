package import ComponentHost
package import ControllerRuntime
internal import Glibc
internal import Host
package import KubeObject
internal import NFTables
internal import NIOCore
internal import Netlink

/// Enforces NetworkPolicies on this node: it carries out the effects of a `PolicyAgent`.
package struct PolicyEnforcer: Sendable {
  package static let defaultStateDirectory = "/var/lib/cni"
  private static let pollInterval = Duration.seconds(1)
  private static let proxyInterval = Duration.seconds(5)

  private let stateDirectory: String
  private let kernel = PolicyKernel()

  /// The runtime keeps its CNI results in the folder `results` of `stateDirectory`.
  package init(stateDirectory: String = defaultStateDirectory) { self.stateDirectory = stateDirectory }

  /// An empty file that exists while the cluster has policies. Without it, the kubelet could start pods after a boot
  /// before the tables are there.
  private var markerPath: String { "\(stateDirectory)/tern-network-policies" }
  private var hasMarker: Bool { access(markerPath, F_OK) == 0 }

  /// Ends the enforcement that an earlier process has left.
  package func removeAll() async throws {
    if hasMarker {
      try DurableFile.remove(markerPath)
      // This succeeds only if the marker was the last thing in it.
      rmdir(stateDirectory)
    }
    try await kernel.removeTables()
  }

  /// Shares the connections of the process's component. It runs until it is cancelled, and leaves the tables in force.
  package func run(beside host: ComponentLink<some HostedComponent>, nodeName: String, clusterRanges: [CIDR])
    async
  {
    await host.runSibling(PolicyAgent(nodeName: nodeName, clusterRanges: clusterRanges)) { link in
      // The watches are on the component's thread, and must not wait for a large update.
      await withTaskExecutorPreference(globalConcurrentExecutor) { await carryOutEffects(of: link) }
    }
  }

  private func carryOutEffects(of link: ComponentLink<PolicyAgent>) async {
    var bridge = BridgeFiltering()
    let unfiltered = await bridge.restore().unfiltered
    link.send { agent, _ in agent.foundUnfilteredBridge(for: unfiltered) }
    if await !kernel.adoptTables(), hasMarker { await close(for: link) }
    await withDiscardingTaskGroup { group in
      group.addTask { await followProxy(for: link) }
      group.addTask { [bridge] in await poll(bridge, for: link) }
      for await effect in link.effects {
        let outcome: PolicyAgent.Outcome
        do {
          switch effect {
          case .followAttachments:
            group.addTask { await followAttachments(for: link) }
            continue
          case .close:
            await close(for: link)
            continue
          case .update(let update): outcome = try await apply(update)
          case .removeTables:
            try await removeAll()
            outcome = .done
          }
        } catch {
          if !Task.isCancelled { link.send { $0.finished(.failed("\(error)"), at: $1) } }
          continue
        }
        link.send { $0.finished(outcome, at: $1) }
      }
    }
  }

  private func close(for link: ComponentLink<PolicyAgent>) async {
    do { try await kernel.close() } catch {
      if !Task.isCancelled { link.send { agent, _ in agent.closureFailed("\(error)") } }
    }
  }

  private func apply(_ update: PolicyUpdate) async throws -> PolicyAgent.Outcome {
    try await kernel.apply(update)
    do {
      if !hasMarker { try DurableFile.write([], to: markerPath) }
    } catch {
      guard update.tables != nil else { return .done }
      return .incomplete("after a boot, pods may start before NetworkPolicies are in force: \(error)")
    }
    return .done
  }

  private func followAttachments(for link: ComponentLink<PolicyAgent>) async {
    await AttachmentDirectory.follow("\(stateDirectory)/results", on: link.loop) { attachments in
      link.send { agent, _ in
        agent.attachmentsChanged(to: attachments)
        return []
      }
    }
  }

  /// Also while the cluster has no policy, so that the first one gets its warning.
  private func followProxy(for link: ComponentLink<PolicyAgent>) async {
    var known = false
    repeat {
      if let isPresent = UserspaceProxy.isPresent, exchange(&known, with: isPresent) != isPresent {
        link.send { agent, _ in agent.foundUserspaceProxy(isPresent) }
      }
    } while await Task.nextRound(of: Self.proxyInterval)
  }

  /// The tables are polled, because the notifications of nftables would also bring each change of the proxy's table.
  private func poll(_ bridge: BridgeFiltering, for link: ComponentLink<PolicyAgent>) async {
    var bridge = bridge
    let pulse = Heartbeat.process?.makePulse()
    while await Task.nextRound(of: Self.pollInterval) {
      pulse?.beat()
      let (restored, unfiltered) = await bridge.restore()
      link.send { agent, _ in
        agent.foundUnfilteredBridge(for: unfiltered)
          + restored.map {
            .log(
              .warning,
              "another program has reset net.bridge.\(BridgeFiltering.sysctlName($0)), so it is set to 1 again"
            )
          }
      }
      if await kernel.hasLostRules { link.send { agent, _ in agent.tablesWereLost() } }
      let drops = await kernel.takeDrops()
      if !drops.isEmpty { link.send { agent, _ in agent.dropped(drops) } }
      await kernel.deleteReleasedFlows()
    }
  }
}
