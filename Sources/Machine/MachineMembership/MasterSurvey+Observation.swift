internal import FailureDetection
internal import Glibc
internal import Host
internal import KubeClient
internal import KubeObject
package import MachineState

extension MasterSurvey {
  /// How long a master has to refute a recovery in its name. Taking a slow one for gone would stop the cluster.
  private static let originalTimeout = Duration.seconds(60)

  /// Asks all masters of `settings` at once, and searches the link if one is missing or with `seeksRehearsals`. Without
  /// `checksQuorum` it asks for no more than `membership` needs. Throws if this master's client certificate cannot be read.
  package static func take(
    _ machine: Machine, settings: ClusterSettings, checksQuorum: Bool = true, seeksRehearsals: Bool = false,
    timeout: Duration = .seconds(3), searchTimeout: Duration = MasterSearch.longestTimeout,
    clients: ProbeClients? = nil
  ) async throws -> MasterSurvey {
    var survey = MasterSurvey(own: machine.asMaster, settings: settings, probes: [])
    survey.hasAddress = machine.hasAddress
    survey.isClone = await machine.isClone()
    survey.isJoining = access(machine.layout.setupFile, F_OK) == 0
    survey.exclusion = Exclusion.read(machine.layout)
    var masters: [ClusterSettings.Master] = []
    for master in [survey.own] + settings.masters + (survey.exclusion?.masters ?? [])
    where !masters.contains(where: { $0.address == master.address }) {
      masters.append(master)
    }
    if !checksQuorum { masters.removeFirst() }
    let known = masters.map(\.address) + [survey.own.address]
    survey.probes = try await MemberProbe.takeAll(
      masters, from: machine, checksQuorum ? .store : .exclusion, timeout: timeout, clients: clients)
    if checksQuorum {
      try await survey.askOtherChannels(from: machine, timeout: max(timeout / 2, .seconds(3)))
    }
    guard survey.membership == .member, seeksRehearsals || !survey.missing.isEmpty else { return survey }
    survey.rehearsals = Rehearsals.read(machine.layout)
    let search = MasterSearch(machine: machine, hints: [], timeout: searchTimeout)
    var originals: [ClusterSettings.Master: MemberProbe] = [:]
    for stranger in try await search.strangers(besides: known) {
      let master = survey.original(of: stranger)
      // The original is asked again, because its first probe may have been too short, or older than the
      // recovery.
      if let master, originals[master] == nil {
        originals[master] = try await MemberProbe.take(
          master, from: machine, .settings, timeout: originalTimeout)
      }
      survey.add(stranger: stranger, original: master.flatMap { originals[$0] })
    }
    return survey
  }

  /// A firewall can hide the members of masters that work. So before those are given up, their other servers are asked.
  private mutating func askOtherChannels(from machine: Machine, timeout: Duration) async throws {
    let hidden = probes.filter { !$0.responds && $0.master.name != own.name }.map(\.master)
    guard !hidden.isEmpty, quorumWitness == nil else { return }
    let servers = hidden.apiServers + [settings.endpoint].compactMap(\.self)
    async let serving = Self.firstWithQuorum(of: servers, from: machine, timeout: timeout)
    otherSigns = await withTaskGroup(of: (String, String?).self) { group in
      for master in hidden {
        group.addTask { (master.name, await Self.signOfLife(of: master, from: machine, timeout: timeout)) }
      }
      return await group.reduce(into: [String: String]()) { $0[$1.0] = $1.1 ?? $0[$1.0] }
    }
    serverWithQuorum = await serving
    // `--force` overrides a sign of life but no quorum, so servers that may be slow or in an election get more time.
    let deadline = ContinuousClock.now + timeout * 2
    while serverWithQuorum == nil, !otherSigns.isEmpty, .now < deadline {
      try await Task.sleep(for: .seconds(1))
      serverWithQuorum = await Self.firstWithQuorum(of: servers, from: machine, timeout: timeout * 4)
    }
    // A member keeps its connections to a master that has just died for a few seconds, which are over by now.
    guard view.members.contains(where: { $0.isUp && !$0.responds }) else { return }
    for (index, probe) in probes.enumerated() where probe.responds {
      let later = try await MemberProbe.take(probe.master, from: machine, .store, timeout: timeout)
      if later.responds { probes[index] = later }
    }
  }

  private static func firstWithQuorum(of servers: [ServerAddress], from machine: Machine, timeout: Duration)
    async -> ServerAddress?
  {
    await withTaskGroup(of: ServerAddress?.self) { group in
      // A GET without a resource version is linearizable.
      let path =
        machine.isArbiter
        ? "/api/v1/namespaces/default/services/kubernetes" : "/api/v1/namespaces/kube-system"
      for server in servers {
        group.addTask {
          await machine.failure(ofReading: path, at: server, timeout: timeout) == nil ? server : nil
        }
      }
      defer { group.cancelAll() }
      for await case let server? in group { return server }
      return nil
    }
  }

  private static func signOfLife(of master: ClusterSettings.Master, from machine: Machine, timeout: Duration)
    async -> String?
  {
    let ports = [MachineLayout.storeClientPort, MachineLayout.apiServerPort]
    let pings = PeerMonitor(ports.map { .init(host: master.address.text, port: $0) }, settings: .init())
    async let hasAPIServer = machine.hasClusterCertificate(
      master.apiServer, path: "/version", timeout: timeout)
    async let hasKubelet = machine.kubeletResponds(of: master, timeout: timeout)
    // A firewall may refuse the connections at once, and a ping may be lost.
    try? await Task.sleep(for: .milliseconds(1500))
    if await hasAPIServer { return "its API server responds" }
    if await hasKubelet { return "its kubelet responds" }
    return ports.indices.contains { pings.timeout(of: $0) != nil } ? "its servers respond to pings" : nil
  }
}
