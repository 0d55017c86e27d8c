internal import Host
package import KubeClient
package import KubeObject
package import MachineState

/// Looks for masters on the machine's link and at given addresses, in rounds.
///
/// A round that finds too few doubles the timeout of the next, up to `longestTimeout`.
package struct MasterSearch: Sendable {
  /// The timeout of a search after which a master that was not found counts as lost.
  package static let longestTimeout = Duration.seconds(12)
  private static let rounds = 3
  /// Other masters may be moving at the same moment, and are then down for a few seconds.
  private static let minimumTime = Duration.seconds(15)

  let machine: Machine
  /// Where masters may be, apart from this machine's link.
  let hints: [IPAddress]
  private let firstTimeout: Duration
  /// Rounds in a row that have found too few.
  private var failures = 0
  private var failingSince = ContinuousClock.now

  package init(machine: Machine, hints: [IPAddress], timeout: Duration = .seconds(3)) {
    self.machine = machine
    self.hints = hints
    firstTimeout = timeout
  }

  /// Records a round's result, and returns whether another round is worth it.
  package mutating func continues(hasFoundEnough: Bool) -> Bool {
    (failures, failingSince) = hasFoundEnough ? (0, .now) : (failures + 1, failingSince)
    return failures < Self.rounds || .now - failingSince < Self.minimumTime
  }

  private var timeout: Duration {
    let doubled: Duration = firstTimeout * (1 << min(failures, Self.rounds - 1))
    return max(firstTimeout, min(doubled, Self.longestTimeout))
  }

  /// The members that respond, also at the addresses of `settings`.
  ///
  /// A master that followed a trial restore would take it for its successor, and stop. So one of a later recovery counts
  /// only at an address that was known or given.
  package func masters(of settings: ClusterSettings) async throws -> [MemberProbe] {
    guard settings.masters.count > 1 else { return await members(at: [machine.configuration.address]) }
    let known = settings.masters.map(\.address) + hints + [machine.configuration.address]
    return try await members(at: candidates().union(known))
      .filter { known.contains($0.master.address) || $0.mayBelong(to: settings) }
  }

  /// The members on the link that have a certificate of the cluster, and none of these addresses.
  func strangers(besides known: [IPAddress]) async throws -> [MemberProbe] {
    try await members(at: candidates().subtracting(known))
  }

  private func members(at addresses: Set<IPAddress>) async -> [MemberProbe] {
    await withTaskGroup(of: MemberProbe?.self) { group in
      for address in addresses {
        group.addTask { await machine.member(at: address, timeout: timeout) }
      }
      return await group.reduce(into: []) { if let probe = $1 { $0.append(probe) } }
        .sorted { $0.master.name < $1.master.name }
    }
  }

  /// The API servers that respond, also among the `known` ones.
  package func apiServers(known: [ServerAddress]) async throws -> [ServerAddress] {
    let found = try await candidates().sorted().map {
      ServerAddress(host: $0.text, port: MachineLayout.apiServerPort)
    }
    return await responding(known + found.filter { !known.contains($0) })
  }

  /// Those that are API servers of this cluster, in their order.
  package func responding(_ servers: [ServerAddress]) async -> [ServerAddress] {
    await withTaskGroup(of: ServerAddress?.self) { group in
      for server in servers {
        group.addTask {
          await machine.hasClusterCertificate(server, path: "/version", timeout: timeout) ? server : nil
        }
      }
      let found = await group.reduce(into: Set<ServerAddress?>()) { $0.insert($1) }
      return servers.filter { found.contains($0) }
    }
  }

  private func candidates() async throws -> Set<IPAddress> {
    // The search of the link blocks a thread and cannot be cancelled, so it gets only a part of the timeout.
    let duration = timeout / 4
    return Set(try await hints + BlockingThread.run { LinkSearch.apiServers(near: machine, for: duration) })
  }
}
