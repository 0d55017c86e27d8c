internal import Host
package import KubeClient
package import KubeObject
package import MachineState

/// Looks for masters on the machine's link and at given addresses, in rounds.
///
/// A round that finds too few doubles the timeout of the next, so that a master that needs up to 12 s is found.
package struct MasterSearch: Sendable {
  private static let timeouts: [Duration] = [.seconds(3), .seconds(6), .seconds(12)]
  /// Other masters may be moving at the same moment, and are then down for a few seconds.
  private static let minimumTime = Duration.seconds(15)

  let machine: Machine
  /// Where masters may be, apart from this machine's link.
  let hints: [IPAddress]
  /// Rounds in a row that have found too few.
  private var failures = 0
  private var failingSince = ContinuousClock.now

  package init(machine: Machine, hints: [IPAddress]) {
    self.machine = machine
    self.hints = hints
  }

  /// Records a round's result, and returns whether another round is worth it.
  package mutating func continues(hasFoundEnough: Bool) -> Bool {
    (failures, failingSince) = hasFoundEnough ? (0, .now) : (failures + 1, failingSince)
    return failures < Self.timeouts.count || .now - failingSince < Self.minimumTime
  }

  private var timeout: Duration { Self.timeouts[min(failures, Self.timeouts.count - 1)] }

  /// The members that respond, also at the addresses of `settings`.
  ///
  /// A trial restore on the same link has the cluster's CA, and may have a master's name. A master that followed it would
  /// take it for its successor, and stop. So one of a later recovery counts only at an address that was known or given.
  package func masters(of settings: ClusterSettings) async throws -> [ClusterSettings.Master] {
    let known = settings.masters.map(\.address) + hints
    let found = await members(at: try await candidates().union(known))
    var strangers = settings
    strangers.masters = found.filter { !known.contains($0.address) }
    let probes = try await MasterSurvey.take(
      machine, settings: strangers, checksQuorum: false, timeout: timeout
    ).probes
    let own = probes.filter { $0.isEmpty || $0.content?.settings.recovery == settings.recovery }.map(\.master)
    return found.filter { known.contains($0.address) || own.contains($0) }
  }

  private func members(at addresses: Set<IPAddress>) async -> [ClusterSettings.Master] {
    await withTaskGroup(of: ClusterSettings.Master?.self) { group in
      for address in addresses {
        group.addTask {
          await machine.nameOfMember(at: address, timeout: timeout).map { .init(name: $0, address: address) }
        }
      }
      return await group.reduce(into: []) { if let master = $1 { $0.append(master) } }
        .sorted { $0.name < $1.name }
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
    Set(try await hints + BlockingThread.run { LinkSearch.apiServers(near: machine, for: timeout / 4) })
  }
}
