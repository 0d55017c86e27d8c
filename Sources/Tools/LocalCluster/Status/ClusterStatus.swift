import APICredentials
import ClusterControl
import ComponentHost
package import EtcdClient
import Glibc
import Host
import KubeClient
import KubeObject
import LocalMasters
import LocalNodes
package import MachineState
package import NIOCore
package import StoreAdministration
package import StoreConfiguration
import StoreMonitor

/// `tern status` for a cluster whose configuration is on this machine.
package enum ClusterStatus {
  /// Queries the members and, if their credentials are in the data directory, the API servers.
  package static func report(of cluster: ClusterSelection, store: StoreAccess, timeout: TimeAmount)
    async throws -> StatusReport
  {
    let configuration = try cluster.load()
    var report = StatusReport(await ClusterSurvey.take(store, timeout: timeout))
    let directory = cluster.dataDirectory(of: configuration)
    report.dashboard = DashboardDirectory(dataDirectory: directory).url
    guard let api = configuration.kubernetes,
      let probe = probe(ClusterCredentials(directory: directory + "/kubernetes"), timeout: timeout)
    else { return report }
    defer { probe.close() }
    let host = NodeHost(dataDirectory: directory)
    let plan = host.isActive ? try host.savedPlan() : nil
    let addresses = APIServerLayout(api, plan: plan).listening
    report.apiServers = await apiServers(at: addresses, probe)
    if configuration.nodes != nil {
      let sample = await WorkloadProbe.sample(probe, from: addresses, countsPods: true, now: .now())
      report.components = components(
        ComponentRole.all(withRealNodes: plan != nil), in: directory, sample)
      report.nodes = sample?.sortedNodes
    }
    return report
  }

  /// For the cluster of a master that `tern init` or `tern join` has set up.
  package static func report(ofMaster layout: MachineLayout, store: StoreAccess, timeout: TimeAmount)
    async throws -> StatusReport
  {
    let settings = try ClusterSettings.load(layout)
    let masters = settings.controlPlane
    var report = StatusReport(await ClusterSurvey.take(store, timeout: timeout))
    report.arbiter = settings.arbiter?.name
    guard let probe = probe(ClusterCredentials(directory: layout.credentials), timeout: timeout) else {
      return report
    }
    defer { probe.close() }
    let addresses = masters.map { Address(host: $0.address.text, port: MachineLayout.apiServerPort) }
    let servers = await apiServers(at: addresses, probe)
    report.apiServers = servers
    let ready = zip(addresses, servers).filter { $1.state == "ready" }.map(\.0)
    guard let sample = await WorkloadProbe.sample(probe, from: ready, countsPods: true, now: .now()) else {
      return report
    }
    report.components = ComponentRole.allCases.flatMap { role in
      masters.compactMap { master in
        let isRunning = sample.heldLeases.contains("\(role.lease).\(master.name)")
        let isActive = sample.leaders[role] == master.name
        // A cloud controller manager that stands by has no Lease of its own to show it.
        guard isActive || role != .cloudControllerManager else { return nil }
        return .init(
          name: master.name, role: role.rawValue, state: isActive ? .active : isRunning ? .standby : .stopped)
      }
    }
    report.nodes = sample.sortedNodes
    return report
  }

  private static func probe(_ credentials: ClusterCredentials, timeout: TimeAmount) -> APIServerProbe? {
    guard access(credentials.administratorFile, F_OK) == 0 || errno != ENOENT else { return nil }
    do {
      return try APIServerProbe(credentials: credentials, timeout: max(timeout, HTTPProbe.defaultTimeout))
    } catch {
      // The exit code reports the quorum, which any user may check.
      StandardError.print("warning: cannot query the API servers: \(error)")
      return nil
    }
  }

  private static func components(
    _ roles: [ComponentRole], in directory: String, _ sample: WorkloadSample?
  ) -> [StatusReport.Component] {
    roles.flatMap { role in
      role.instances.map { name in
        var state = StatusReport.Component.State.unknown
        if let sample { state = sample.leaders[role] == name ? .active : .standby }
        if DirectoryLock.holder(of: "\(directory)/\(name)") == nil { state = .stopped }
        return StatusReport.Component(name: name, role: role.rawValue, state: state)
      }
    }
  }

  private static func apiServers(at addresses: [Address], _ probe: APIServerProbe) async -> [StatusReport
    .APIServer]
  {
    var servers: [StatusReport.APIServer] = []
    for address in addresses {
      let outcome = await probe.sample(address)
      let sample = outcome.sample
      let state = sample.map { $0.isReady ? "ready" : "not ready" } ?? "unreachable"
      servers.append(
        .init(
          endpoint: "\(address)", state: state, watches: sample?.figures.watches,
          memory: sample?.figures.residentBytes,
          error: outcome.credentialsError))
    }
    return servers
  }
}
