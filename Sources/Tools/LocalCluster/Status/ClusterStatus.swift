import APIServer
package import ClusterControl
import Configuration
import EtcdClient
import Glibc
import Host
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
    guard access(credentials.administratorFile, F_OK) == 0 || errno != ENOENT else { return nil }
    let probe: APIServerProbe
    do {
      probe = try APIServerProbe(credentials: credentials)
    } catch {
      // The exit code reports the quorum, which any user may check.
      StandardError.print("warning: cannot query the API servers: \(error)")
      return nil
    }
    defer { probe.close() }
    var servers: [StatusReport.APIServer] = []
    for address in addresses {
      let outcome = await probe.sample(address)
      let sample = outcome.sample
      let state = sample.map { $0.isReady ? "ready" : "not ready" } ?? "unreachable"
      servers.append(
        .init(
          endpoint: "\(address)", state: state, watches: sample?.watches, memory: sample?.residentBytes,
          error: outcome.credentialsError))
    }
    return servers
  }
}
