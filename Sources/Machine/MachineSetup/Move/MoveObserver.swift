internal import EtcdAPI
internal import EtcdClient
internal import Host
internal import KubeClient
internal import KubeObject
internal import MachineState
internal import MemberTable
internal import NIOCore
internal import StoreAdministration
internal import Timing

/// Finds out who is at an address. Only a server with a certificate of the cluster counts.
struct MoveObserver: Sendable {
  private static let timeoutSeconds: Int64 = 3

  let machine: Machine

  /// The members that respond at these addresses. They need no quorum for that.
  func masters(at addresses: [IPAddress]) async -> [ClusterSettings.Master] {
    await withTaskGroup(of: ClusterSettings.Master?.self) { group in
      for address in Set(addresses) { group.addTask { try? await master(at: address) } }
      return await group.reduce(into: []) { if let master = $1 { $0.append(master) } }.sorted {
        $0.name < $1.name
      }
    }
  }

  private func master(at address: IPAddress) async throws -> ClusterSettings.Master? {
    let store = try machine.store(on: [.init(name: "", address: address)])
    let list = try await ClusterSurvey.withClient(store, .seconds(Self.timeoutSeconds)) {
      client throws(CallFailure) in try await client.memberList()
    }.get()
    return list.members.first { MemberTable.isSameSlot($0.id, list.header.memberID) }
      .map { ClusterSettings.Master(name: $0.name, address: address) }
  }

  /// Those that are API servers of this cluster, in their order.
  func responding(_ servers: [ServerAddress]) async -> [ServerAddress] {
    await withTaskGroup(of: ServerAddress?.self) { group in
      for server in servers { group.addTask { await responds(server) ? server : nil } }
      let found = await group.reduce(into: Set<ServerAddress?>()) { $0.insert($1) }
      return servers.filter { found.contains($0) }
    }
  }

  private func responds(_ server: ServerAddress) async -> Bool {
    do {
      var config = try KubeConfig.load(path: machine.layout.nodeKubeconfig)
      (config.servers, config.usesEnvironmentProxy) = ([server], false)
      try await withTimeout(.seconds(Self.timeoutSeconds), throwing: CancellationError()) { [config] in
        _ = try await config.withClient { try await $0.raw("GET", "/version") }
      }
      return true
    } catch {
      // A refusal has come through a verified connection too.
      return (error as? APIStatus).map { [401, 403].contains($0.code) } ?? false
    }
  }
}
