internal import EtcdAPI
internal import EtcdClient
internal import KubeClient
internal import KubeObject
package import MachineState
internal import MemberTable
internal import NIOCore
internal import Netlink
internal import StoreAdministration
internal import Timing

extension Machine {
  private static let timeoutSeconds: Int64 = 3
  private static let kubeletPort = 10250

  /// Whether a link has the configured address. In doubt it is true.
  package var hasAddress: Bool {
    guard let present = try? InterfaceAddresses().list() else { return true }
    return present.contains { $0.bytes == configuration.address.bytes }
  }

  /// Whether another machine runs under this one's name, at its configured address. A machine that has only moved
  /// finds nobody there, or someone with another name. So does a clone whose original is off.
  package func isClone() async -> Bool {
    guard !hasAddress else { return false }
    async let hasKubelet = findsOwnKubelet()
    let member = isMaster ? try? await nameOfMemberAtAddress() : nil
    return await hasKubelet || member == configuration.name
  }

  private func nameOfMemberAtAddress() async throws -> String? {
    let list = try await ClusterSurvey.withClient(store(on: [asMaster]), .seconds(Self.timeoutSeconds)) {
      client throws(CallFailure) in try await client.memberList()
    }.get()
    return list.members.first { MemberTable.isSameSlot($0.id, list.header.memberID) }?.name
  }

  /// The proof is a certificate of the cluster for this name, so a refusal of the request counts too.
  private func findsOwnKubelet() async -> Bool {
    do {
      var config = try KubeConfig.load(path: layout.nodeKubeconfig)
      config.servers = [ServerAddress(host: configuration.address.text, port: Self.kubeletPort)]
      (config.serverName, config.usesEnvironmentProxy) = (configuration.name, false)
      try await withTimeout(.seconds(Self.timeoutSeconds), throwing: CancellationError()) { [config] in
        _ = try await config.withClient { try await $0.raw("GET", "/healthz") }
      }
      return true
    } catch {
      return (error as? APIStatus).map { [401, 403, 404].contains($0.code) } ?? false
    }
  }
}
