import APIServer
package import ClusterControl
import Configuration
import EtcdClient
package import NIOCore

/// `tern status` for a cluster whose configuration is on this machine.
package enum ClusterStatus {
  /// Queries the members and, if their credentials are in the data directory, the API servers.
  package static func report(of cluster: ClusterSelection, timeout: TimeAmount) async throws -> StatusReport {
    let configuration = try cluster.load()
    let endpoints = configuration.members.map { Endpoint(host: $0.client.host, port: $0.client.port) }
    var report = StatusReport(await ClusterSurvey.take(endpoints: endpoints, timeout: timeout))
    if let addresses = configuration.kubernetes?.replicas {
      let directory = cluster.dataDirectory(of: configuration) + "/kubernetes"
      report.apiServers = await apiServers(at: addresses, ClusterCredentials(directory: directory))
    }
    return report
  }

  private static func apiServers(
    at addresses: [Address], _ credentials: ClusterCredentials
  ) async -> [StatusReport.APIServer]? {
    guard let probe = try? APIServerProbe(credentials: credentials) else { return nil }
    var servers: [StatusReport.APIServer] = []
    for address in addresses {
      let sample = await probe.sample(host: address.host, port: address.port)
      let state = sample.map { $0.isReady ? "ready" : "not ready" } ?? "unreachable"
      servers.append(
        .init(
          endpoint: "\(address)", state: state, watches: sample?.watches, memory: sample?.residentBytes))
    }
    return servers
  }
}
