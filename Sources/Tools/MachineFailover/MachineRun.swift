import APICredentials
import ClusterControl
import ComponentHost
import Console
package import EtcdClient
package import FailoverTest
import Host
import KubeClient
import KubeObject
import LocalNodes
package import StoreConfiguration

/// `tern failover --machine`: takes one master of `tern up` after the other away while probes run.
package final class MachineRun {
  package struct Settings: Sendable {
    /// Nil for all that are possible here.
    var fault: MachineFault?
    var rounds: Int
    /// Whether the masters take turns. Otherwise the victim is the one with the store's leader.
    var takesTurns: Bool

    package init(fault: MachineFault?, rounds: Int, takesTurns: Bool) {
      self.fault = fault
      self.rounds = rounds
      self.takesTurns = takesTurns
    }
  }

  private static let timeout = Duration.seconds(30)

  private let settings: Settings
  private let store: StoreAccess
  private let interruption: Interruption
  private let log: (String) -> Void
  private let list: ProcessList
  private let machines: [LocalMachine]
  private let namespace: ProbeNamespace
  private let storeWrites: StoreWrites
  private let apiWrites: APIWrites
  private var faults: [MachineFault]
  private var notMeasured: [String: String] = [:]
  private var service: ServiceTraffic?

  /// Brings back the servers that are down or paused, and throws if the cluster is not fit for the test. `log` receives the progress.
  package init(
    _ selection: ClusterSelection, store: StoreAccess, settings: Settings, interruption: Interruption,
    log: @escaping (String) -> Void
  ) async throws {
    let configuration = try selection.load()
    guard configuration.members.count >= 3, configuration.kubernetes?.replicas.count ?? 0 >= 2 else {
      throw CommandFailure(
        "--machine needs a cluster that outlives a master: three members, and a [kubernetes] section with "
          + "two replicas or more. See cluster.conf.example.", status: .configuration)
    }
    let host = NodeHost(dataDirectory: selection.dataDirectory(of: configuration))
    let directory = DashboardDirectory(dataDirectory: host.directory)
    let list = try ProcessList(ofRunning: directory)
    self.list = list
    (self.settings, self.store, self.interruption, self.log) = (settings, store, interruption, log)
    machines = MasterMachine.all(in: list).map { LocalMachine($0, list: list, directory: directory) }
    let kubeconfig = ClusterCredentials(directory: host.directory + "/kubernetes").kubeconfigFile
    namespace = ProbeNamespace(connector: APIConnector(config: try KubeConfig.load(path: kubeconfig)))
    storeWrites = StoreWrites(store: store)
    apiWrites = APIWrites(in: namespace)
    faults = settings.fault.map { [$0] } ?? MachineFault.allCases
    if faults.contains(.partition),
      let obstacle = ProcessPartition.obstacle(name: LocalMachine.partitionName(in: directory))
    {
      guard settings.fault == nil else {
        throw CommandFailure("cannot partition a master: \(obstacle). --mode stop silences one without that.")
      }
      faults.removeAll { $0 == .partition }
      notMeasured[MachineFault.partition.rawValue] = obstacle
    }
    if !list.entries.contains(where: { $0.kind == .node }) {
      for kind in [ProbeKind.scheduling, .serviceTraffic] {
        notMeasured[kind.rawValue] = "the cluster has no nodes"
      }
    } else if !host.isActive {
      notMeasured[ProbeKind.serviceTraffic.rawValue] = "the nodes are simulated, so no pod serves requests"
    }
    try await list.revive(selection, on: host, log: log)
    for machine in machines { try machine.check(for: faults) }
  }

  package func run() async throws -> MachineReport {
    _ = try await waitForHealth()
    try await namespace.create()
    let report: MachineReport
    do {
      report = try await measure()
    } catch {
      await cleanUp()
      throw error
    }
    if report.storeWrites.lost.isEmpty, report.apiWrites.lost.isEmpty {
      await cleanUp()
    } else {
      log("writes were lost, so the keys and the namespace \(namespace.name) are kept")
    }
    return report
  }

  private func measure() async throws -> MachineReport {
    if notMeasured[ProbeKind.serviceTraffic.rawValue] == nil {
      log("starting a Service in the namespace \(namespace.name)")
      service = try await ServiceTraffic(in: namespace)
    }
    var rounds: [MachineReport.Round] = []
    for fault in faults {
      for turn in 0..<settings.rounds where !interruption.isRequested {
        let title = "round \(rounds.count + 1) of \(faults.count * settings.rounds)"
        if let round = try await self.round(fault, turn: turn, title: title) { rounds.append(round) }
      }
    }
    log("verifying the writes")
    return MachineReport(
      rounds: rounds, notMeasured: notMeasured, storeWrites: try await storeWrites.verify(),
      apiWrites: try await apiWrites.verify())
  }

  private func cleanUp() async {
    log("deleting the keys and the namespace \(namespace.name)")
    do { try await storeWrites.delete() } catch { log("warning: \(error)") }
    do { try await namespace.delete() } catch { log("warning: \(error)") }
  }

  // MARK: A round

  /// Returns nil if it was interrupted.
  private func round(_ fault: MachineFault, turn: Int, title: String) async throws -> MachineReport.Round? {
    let machine = try await victim(ofTurn: turn)
    var probes: [ProbeKind: Probe] = [:]
    let outcome: Result<MachineReport.Round?, any Error>
    do {
      try await start(&probes, victim: machine.master.apiServer?.addresses.first)
      outcome = .success(try await takeAway(machine, by: fault, probes: probes, title: title))
    } catch {
      outcome = .failure(error)
    }
    for probe in probes.values { await probe.stop() }
    let round = try outcome.get()
    for line in round?.lines ?? [] { log("  " + line) }
    return round
  }

  /// Unless the masters take turns, the victim has an API server, because the loss of a bare member would not test the API.
  private func victim(ofTurn turn: Int) async throws -> LocalMachine {
    let leadership = try await waitForHealth()
    if settings.takesTurns { return machines[turn % machines.count] }
    let whole = machines.filter { $0.master.apiServer != nil }
    guard !whole.isEmpty else { throw CommandFailure("`tern up` has started no API server. Start it again.") }
    let next = whole[turn % whole.count]
    if let leader = whole.first(where: { $0.master.name == leadership.leaderName }) { return leader }
    try await leadership.transfer(to: next.master.name, in: store)
    _ = try await waitForHealth()
    return next
  }

  private func start(_ probes: inout [ProbeKind: Probe], victim: Address?) async throws {
    let action = "connect through the balancer"
    probes[.apiWrites] = try await retry(action) { try await apiWrites.startWriters(victim: victim) }
    probes[.watchEvents] = try await retry(action) { try await apiWrites.startWatchers(victim: victim) }
    if notMeasured[ProbeKind.scheduling.rawValue] == nil {
      probes[.scheduling] = try await retry(action) {
        try await PodScheduling.start(in: namespace, victim: victim)
      }
    }
    probes[.newConnections] = apiWrites.startConnecting()
    probes[.storeWrites] = try await storeWrites.startWriters()
    probes[.serviceTraffic] = service?.start()
    for (kind, probe) in probes {
      if await wait(upTo: Self.timeout, until: { probe.meter.isWorking || interruption.isRequested }) {
        continue
      }
      throw CommandFailure(
        "the probe of \(kind.title) fails without any fault: \(probe.meter.lastError ?? "it timed out"). "
          + "Check the cluster with `tern status`.")
    }
  }

  private func takeAway(
    _ machine: LocalMachine, by fault: MachineFault, probes: [ProbeKind: Probe], title: String
  ) async throws -> MachineReport.Round? {
    // The fault should not always come at the same point of a heartbeat.
    try await Task.sleep(for: .milliseconds(Int.random(in: 300...600)))
    guard !interruption.isRequested else { return nil }
    let names = machine.master.entries.map(\.name)
    let leaders = try await self.leaders().filter { names.contains($0) }
    let described = names.map { leaders.contains($0) ? "\($0) (leader)" : $0 }.joined(separator: ", ")
    let began: String
    do {
      try machine.prepare(fault)
      began = CurrentTime.rfc3339()
      try Probe.inject(into: Array(probes.values)) { try machine.inject(fault) }
    } catch {
      try await machine.restore(after: nil)
      throw error
    }
    log(Message.wrapped("\(title): \(fault.title) of \(described)"))
    _ = await wait(upTo: Self.timeout) {
      interruption.isRequested || probes.values.allSatisfy { $0.meter.gap != nil }
    }
    // A success after the master is back would not show that the cluster can do without it.
    let gaps = probes.mapValues { ProbeMeasurement($0.meter).gap }
    let isInterrupted = interruption.isRequested
    try await machine.restore(after: fault)
    _ = try await waitForHealth()
    guard !isInterrupted else { return nil }
    var measurements = probes.mapValues { ProbeMeasurement($0.meter) }
    for (kind, gap) in gaps { measurements[kind]?.gap = gap }
    return MachineReport.Round(
      fault: fault, began: began, machine: machine.master.name, processes: names, leaders: leaders,
      probes: measurements)
  }

  // MARK: The cluster's state

  /// Returns the store's leader, once all members follow it and all API servers are ready.
  private func waitForHealth() async throws -> Leadership {
    _ = await wait(upTo: Self.timeout) { machines.allSatisfy(\.hasStarted) }
    for machine in machines { try machine.check(for: []) }
    for entry in list.entries where entry.kind == .apiserver {
      try await retry("find \(entry.name) ready") {
        var client = try namespace.connector.client(of: entry.addresses.first)
        defer { client.close() }
        (client.timeout, client.waitsToRetry) = (.seconds(2), false)
        _ = try await client.raw("GET", "/readyz")
      }
    }
    return try await Leadership.stable(in: store)
  }

  /// The store's leader, and the instances that hold the Lease of an election.
  private func leaders() async throws -> [String] {
    let leases = try await retry("list the Leases in kube-system") {
      try await namespace.request("GET", "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases")
    }
    let elections = ComponentRole.allCases.map(\.lease)
    let holders = leases.array(at: "items").filter { elections.contains($0.name) }.map {
      InstanceLease.instanceName(in: $0.string(at: "spec", "holderIdentity"))
    }
    return [try await Leadership.stable(in: store).leaderName] + holders
  }
}
