internal import EtcdClient
internal import MachineState
internal import NIOCore
internal import StoreAdministration

/// Clients of other masters' members, kept from one periodic survey to the next. New TLS connections every few seconds
/// would be a tenth of an idle master's work.
///
/// Only a client whose member has responded is kept, so any doubt is settled over a new connection.
package actor ProbeClients {
  private var clients: [ClusterSettings.Master: EtcdClient] = [:]

  /// Runs `probe` with a client that tries each request once, within `timeout`. A kept client has its first timeout.
  /// Throws only if this master's client certificate cannot be read.
  func run(
    on master: ClusterSettings.Master, from machine: Machine, timeout: Duration,
    _ probe: @Sendable (EtcdClient) async -> MemberProbe
  ) async throws -> MemberProbe {
    var client = clients.removeValue(forKey: master)
    if client == nil {
      let store = try machine.store(on: [master])
      client = try? await ClusterSurvey.makeClient(store, TimeAmount(timeout))
    }
    guard let client else { return MemberProbe(master, .silent) }
    let result = await probe(client)
    let unused = result.responds ? clients.updateValue(client, forKey: master) : client
    await unused?.shutdown()
    return result
  }

  /// Must be called at the end.
  func close(except masters: [ClusterSettings.Master] = []) async {
    for master in clients.keys where !masters.contains(master) {
      await clients.removeValue(forKey: master)?.shutdown()
    }
  }
}
