internal import Host
internal import KubeClient
internal import KubeObject
internal import MachineMembership
internal import MachineService
package import MachineState
internal import WireGuard

/// All checks of a machine that has joined. They change nothing, and end within seconds even if the cluster is down.
package enum Examination {
  package static func run(_ machine: Machine) async -> [Finding] {
    var findings: [Finding] = []
    var settings: ClusterSettings?
    do { settings = machine.hasMember ? try ClusterSettings.load(machine.layout) : nil } catch {
      let remedy = "If `tern init` or `tern join` was interrupted, run it again."
      findings.append(Finding(.error, "service", "\(error)", remedy: remedy))
    }
    do {
      guard try RecoveryRecord.unfinished(machine.layout, settings: settings) == nil else {
        return [RecoveryFacts.interruption]
      }
    } catch {
      return [Finding(.error, "membership", "the record of a recovery cannot be read", remedy: "\(error)")]
    }
    var survey: MasterSurvey?
    // A master that is excluded or has moved gets one finding, for which the quorum does not matter.
    if let settings, machine.hasAddress, Exclusion.read(machine.layout) == nil {
      survey = try? await MasterSurvey.take(machine, settings: settings)
    }
    let membership = if let survey { survey.membership } else { await Exclusion.state(of: machine) }
    if membership == .clone, await machine.lacksOriginal() {
      return [RecoveryFacts.cloneWithoutOriginal(record: machine.cloneFile)]
    }
    if let finding = RecoveryFacts.finding(on: membership, isArbiter: machine.isArbiter) { return [finding] }
    return await findings + examineMember(machine, settings: settings, masters: survey)
  }

  private static func examineMember(
    _ machine: Machine, settings: ClusterSettings?, masters: MasterSurvey?
  ) async -> [Finding] {
    let configuration = machine.configuration
    let observer = ClusterObserver(machine: machine, settings: settings)
    var addresses = AddressFacts(configuration: configuration, local: OwnerFiles.localAddresses())
    addresses.isOnOtherHardware = machine.isOnOtherHardware
    // Nothing else can work then, and the other cures would lead astray.
    guard addresses.findings.isEmpty else { return addresses.findings }
    async let service = examineService(observer)
    async let store = examineStore(observer, masters: masters)
    async let system = SystemObserver.observe(configuration, layout: machine.layout)
    async let known = observer.outline()
    let nodes = await examineNodes(observer)
    async let addons = AddonObserver.observe(machine, apiFailure: nodes.failure)
    async let volumes = VolumeObserver.examine(machine, apiFailure: nodes.failure)
    async let tokens = observer.tokens(apiFailure: nodes.failure)
    var outline = await known
    outline.machines = nodes.nodes.flatMap(\.addresses)
    if let own = nodes.nodes.first(where: { $0.name == nodes.ownName }) { outline.vxlanPort = own.vxlanPort }
    let encryption = await EncryptionObserver.observe(machine, settings: settings, apiFailure: nodes.failure)
    outline.podEncryption = encryption.setting
    let cluster = outline
    async let network = Preflight.examineNetwork(configuration, layout: machine.layout, cluster: cluster)
    async let overlay = OverlayObserver.observe(nodes.nodes, port: cluster.vxlanPort)
    async let tunnels = EncryptionObserver.probe(encryption)
    let servers = settings?.apiServers ?? (try? machine.kubeconfig().servers) ?? []
    // A drained machine may be off, and its API server is.
    let drained = Set(nodes.nodes.filter { $0.drain == .drained }.map(\.name))
    let peers = Peer.all(
      of: configuration, cluster: ClusterOutline(settings), servers: servers, nodes: nodes.nodes
    ).filter { !drained.contains($0.name) }
    var paths = PeerFacts(ownAddress: configuration.address, peers: await PeerObserver.observe(peers))
    if settings?.masters.count == 1 { paths.ownEndpoint = settings?.endpoint?.host }
    addresses.registered = nodes.nodes.first { $0.name == configuration.name }?.addresses
    addresses.hasLostMasters =
      !machine.hasMember && nodes.failure != nil && !servers.isEmpty
      && !paths.peers.contains { $0.ports.contains { $0.connection == .accepted } }
    var findings = addresses.findings
    findings += await system.findings + network + paths.findings
    findings += await overlay.findings + tunnels.findings
    findings += await addons.findings + volumes + tokens
    findings += await service.findings + store
    return findings + nodes.findings
  }

  private static func examineService(_ observer: ClusterObserver) async -> ServiceFacts {
    var facts = await observer.service()
    facts.isDrained = observer.settings?.drains[observer.machine.configuration.name] != nil
    let expected: [String] = facts.isDrained ? DrainState.stoppedRoles.map(\.rawValue) : []
    facts.stoppedRoles.removeAll { expected.contains($0) }
    return facts
  }

  /// A master's servers stay stopped after `kubectl uncordon`.
  private static func examineNodes(_ observer: ClusterObserver) async -> NodeFacts {
    var facts = await observer.nodes()
    for (index, node) in facts.nodes.enumerated() {
      facts.nodes[index].drain = observer.settings?.drains[node.name] ?? node.drain
    }
    return facts
  }

  private static func examineStore(_ observer: ClusterObserver, masters: MasterSurvey?) async -> [Finding] {
    guard let settings = observer.settings else { return [] }
    do { return try await observer.store(settings, masters: masters).findings } catch {
      return [
        Finding(.error, "quorum", "cannot ask the store: \(error)", remedy: "Cure the certificates first.")
      ]
    }
  }
}
