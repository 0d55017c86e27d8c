internal import BootstrapTokens
internal import EtcdClient
internal import FoundationEssentials
internal import Host
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import Logging
internal import MachineCertificates
internal import MachineState
internal import ScrapeTargets

/// Makes a master's files, its roles, its Node and cluster-info follow the settings in the store. At rest it only
/// holds watches.
///
/// It asks only this master's member and API server, so a master that is cut off publishes nothing stale. An
/// arbiter publishes nothing at all.
struct MasterUpkeep: Sendable {
  /// More masters than this do not join at once, so a list of that many more Nodes has a worker, if there is one.
  private static let maxJoining = 8

  let machine: Machine
  let user: ServiceUser
  let inbox: MachineSupervisor.Inbox

  private var own: ClusterSettings.Master { machine.asMaster }

  /// Runs until the task is cancelled. `plan` is what the roles were started with.
  func run(from plan: MachinePlan) async {
    var plan = plan
    var publishing: Task<Void, Never>?
    var hasClaimedAddress = false
    defer { publishing?.cancel() }
    await RetryLoop.run("follow the cluster's settings", logger: machine.logger) {
      var known: ClusterSettings?
      try await machine.withStore(on: [own]) { client in
        for await _ in client.watch(WatchOptions(key: Data(SettingsStore.key.utf8))) {
          // `tern init` stores them after it has started the service.
          guard let settings = try await SettingsStore(client).read(), settings != known else { continue }
          known = settings
          // This master's own member has served the read at this address, so the master has moved. Only the first
          // settings count, or two machines of one name would overwrite each other for ever.
          if settings.correcting(own) != settings, !hasClaimedAddress {
            try await SettingsStore(client).update { ($0 ?? settings).correcting(own) }
            hasClaimedAddress = true
            machine.logger.notice(
              "the cluster's settings now have this master's new address \(own.address.text)")
            continue
          }
          guard settings.masters.contains(own) else {
            publishing?.cancel()
            machine.logger.notice("the cluster's settings do not list this master yet, or no longer")
            continue
          }
          hasClaimedAddress = true
          let handover = ServerHandover(machine: machine, inbox: inbox, store: client)
          plan = try await apply(settings, after: plan, handover: handover)
          publishing?.cancel()
          if !plan.isDrained, machine.isMaster { publishing = Task { await publish(settings) } }
          try await handover.confirm(in: settings)
          guard machine.isMaster else { continue }
          try await FlagTrial(machine: machine, inbox: inbox).takeTurn(
            in: settings, plan: plan, store: client)
        }
      }
    }
  }

  private func apply(_ settings: ClusterSettings, after old: MachinePlan, handover: ServerHandover)
    async throws -> MachinePlan
  {
    // The cluster exists, so from now on a member without data must wait for the others.
    try MasterFiles.write(settings, for: machine, as: user) { _ in false }
    if let previous = old.settings,
      (previous.apiHosts, previous.apiServers) != (settings.apiHosts, settings.apiServers)
    {
      // A balancer must not serve an address before the certificate has it. This also puts the present masters into
      // the node's kubeconfig, which its components follow.
      do {
        _ = try await BlockingThread.run {
          try MachineCertificates.follow(settings, after: previous, on: machine, as: user)
        }
      } catch {
        machine.logger.error("cannot update the API's certificate and the node's kubeconfig: \(error)")
      }
    }
    let plan = MachinePlan(machine, settings: settings)
    if plan.isDrained, !old.isDrained { try await handover.prepare(for: plan) }
    inbox.send(.follow(plan))
    if settings != old.settings { machine.logger.info("the cluster's settings have changed") }
    return plan
  }

  private func publish(_ settings: ClusterSettings) async {
    var publishedNode: String?
    await RetryLoop.run(
      "update this master's Node, its EndpointSlices and cluster-info", logger: machine.logger
    ) {
      try await machine.withAPI(on: [own]) { client in
        let selections = try await updateNode(settings, client) + [updateClusterInfo(settings, client)]
        if let node = selections[0].items.first, node.uid != publishedNode {
          try await Self.publishScrapeTargets(of: machine.configuration, on: node, client)
          publishedNode = node.uid
        }
        try await ObjectSelection.waitForChange(selections, client)
      }
    }
  }

  /// A role that the machine's owner has moved to another address or port is theirs to publish.
  static func publishScrapeTargets(
    of configuration: MachineConfiguration, on node: JSONValue, _ client: KubeClient
  ) async throws {
    for target in ScrapeTarget.allCases {
      let arguments = configuration.arguments[target == .scheduler ? .scheduler : .controllerManager] ?? []
      if arguments.contains(where: { $0.hasPrefix("--secure-port") || $0.hasPrefix("--bind-address") }) {
        try await target.withdraw(node.name, with: client)
      } else {
        try await target.publish([configuration.address], as: node.name, node: node, with: client)
      }
    }
  }

  /// The first selection is that of this master's Node.
  private func updateNode(_ settings: ClusterSettings, _ client: KubeClient) async throws -> [ObjectSelection]
  {
    let selection = try await ObjectSelection(.nodes, name: own.name, client)
    guard let node = selection.items.first.map(Node.init) else { return [selection] }
    let options = ListOptions(
      labelSelector: "!" + MachinePlan.controlPlaneKey, limit: settings.masters.count + Self.maxJoining)
    var others = try await ObjectSelection(.nodes, options, client)
    let worker = MasterNodeRules.firstWorker(among: others.items.map(Node.init), settings)
    // While one of them exists, the others do not matter, however many they are.
    if let worker { others.narrow(to: worker) }
    if let patch = MasterNodeRules.patch(for: node, pods: settings.podsOnMasters, hasWorker: worker != nil) {
      _ = try await client.raw(
        "PATCH", RequestText.path(.nodes, namespace: "", name: own.name), body: patch.encoded(),
        contentType: PatchType.merge.rawValue)
    }
    return [selection, others]
  }

  /// Whoever makes the first token creates it.
  private func updateClusterInfo(_ settings: ClusterSettings, _ client: KubeClient) async throws
    -> ObjectSelection
  {
    let (namespace, name) = (ClusterInfo.namespace, ClusterInfo.name)
    let selection = try await ObjectSelection(.configMaps, namespace: namespace, name: name, client)
    guard let present = selection.items.first else { return selection }
    if try await machine.publishEncryption(expecting: settings, in: present, client) { return selection }
    if let info = try ServerLists.publishing(settings.apiServers, in: present) {
      _ = try await client.raw(
        "PUT", RequestText.path(.configMaps, namespace: namespace, name: name), body: info.encoded())
    }
    return selection
  }
}
