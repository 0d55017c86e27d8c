internal import EtcdAPI
internal import EtcdClient
package import KubeClient
package import KubeObject
package import MachineState
internal import MemberTable
internal import NIOCore
internal import StoreAdministration
internal import Timing

/// Finds out who is at an address. Only a server with a certificate of the cluster counts.
extension Machine {
  /// The member needs no quorum to respond. Only a master can ask.
  package func nameOfMember(at address: IPAddress, timeout: Duration) async -> String? {
    guard let store = try? store(on: [.init(name: "", address: address)]) else { return nil }
    let result = await ClusterSurvey.withClient(store, TimeAmount(timeout)) { client throws(CallFailure) in
      try await client.memberName()
    }
    return try? result.get()
  }

  /// Whether an API server or a kubelet responds with a certificate for `name`, by default for its host.
  package func hasClusterCertificate(
    _ server: ServerAddress, for name: String? = nil, path: String, timeout: Duration
  ) async -> Bool {
    guard var config = try? KubeConfig.load(path: layout.nodeKubeconfig) else { return false }
    (config.servers, config.usesEnvironmentProxy) = ([server], false)
    config.serverName = name ?? config.serverName
    return await config.reachesTrustedServer(path: path, timeout: timeout)
  }
}

extension KubeConfig {
  func reachesTrustedServer(path: String, timeout: Duration) async -> Bool {
    do {
      try await withTimeout(timeout, throwing: CancellationError()) {
        _ = try await withClient { try await $0.raw("GET", path) }
      }
      return true
    } catch {
      // A refusal has come through a verified connection too.
      return (error as? APIStatus).map { [401, 403, 404].contains($0.code) } ?? false
    }
  }
}

extension EtcdClient {
  /// The name of the member that responds.
  func memberName() async throws(CallFailure) -> String? {
    let list = try await memberList()
    return list.members.first { MemberTable.isSameSlot($0.id, list.header.memberID) }?.name
  }
}
