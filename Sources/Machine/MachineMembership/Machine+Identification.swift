internal import EtcdAPI
internal import EtcdClient
package import KubeClient
internal import KubeObject
package import MachineState
internal import MemberTable
internal import NIOCore
internal import StoreAdministration
internal import Timing

/// Finds out who is at an address. Only a server with a certificate of the cluster counts.
extension Machine {
  /// Nil unless a member tells its name, for which it needs no quorum. Only a master can ask.
  func member(at address: IPAddress, timeout: Duration) async -> MemberProbe? {
    guard let store = try? store(on: [.init(name: "", address: address)]) else { return nil }
    return try? await ClusterSurvey.withClient(store, TimeAmount(timeout)) {
      client throws(CallFailure) -> MemberProbe? in
      let list = try await client.memberList()
      let own = list.members.first { MemberTable.isSameSlot($0.id, list.header.memberID) }
      guard let own else { return nil }
      var probe = MemberProbe(.init(name: own.name, address: address), await MemberProbe.readState(client))
      let settings = probe.content?.settings ?? (try? ClusterSettings.load(layout))
      probe.master.isArbiter = settings?.arbiter?.name == own.name
      return probe
    }.get()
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

  func kubeletResponds(of machine: ClusterSettings.Master, timeout: Duration) async -> Bool {
    let kubelet = ServerAddress(host: machine.address.text, port: 10250)
    return await hasClusterCertificate(kubelet, for: machine.name, path: "/healthz", timeout: timeout)
  }

  /// Nil if the API server serves this master's administrator, or this arbiter's node.
  func failure(ofReading path: String, at server: ServerAddress, timeout: Duration) async -> String? {
    do {
      // `kubeconfig` needs the settings, which a master that is being adopted does not have yet.
      var config = try KubeConfig.load(path: isArbiter ? layout.nodeKubeconfig : layout.adminKubeconfig)
      (config.servers, config.usesEnvironmentProxy, config.proxyURL) = ([server], false, nil)
      (config.token, config.origin) = (nil, nil)
      try await config.withClient(timeout: timeout) {
        var client = $0
        client.waitsToRetry = false
        _ = try await client.raw("GET", path)
      }
      return nil
    } catch {
      // A failed health check also lists all the checks that have passed.
      return error.explanation.split(separator: "\n").filter { !$0.hasPrefix("[+]") }.joined(separator: "; ")
    }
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
