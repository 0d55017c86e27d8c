package import ControllerRuntime
package import HostNetworking
internal import KubeClient
package import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import NodeLiveness
internal import SelfFencing
internal import Timing
internal import WireGuard

/// Decides when a node's network is brought in line with the API, and reports on the Node that it is set up.
///
/// At most one pass is in progress. Until the watches are synced, a pass only renews the addresses that the host holds,
/// so a start without a control plane removes nothing.
package struct NodeNetworkAgent: HostedComponent {
  /// One comparison of the host with the API, with the changes that follow from it.
  package struct Pass: Sendable {
    /// Nil until the watches are synced.
    package var network: DesiredNetwork?
    /// The addresses to tell the neighbors about.
    package var announced: [IPAddress] = []
    /// The addresses that another node has taken over. `network` has none of them.
    package var yielded: Set<IPAddress>
    var handovers = HandoverRules()
    var nodeName = ""
  }

  package struct Outcome: Sendable {
    /// Pods can start. A missing route to one other node does not change that.
    package var isPodNetworkReady: Bool
    package var problems: [String]
    var report: NetworkReport?
    var staleAddresses: [IPAddress] = []
    /// Nil if the pass has not planned any routes.
    var pingAddresses: [String: [IPAddress]]?
    /// Nil if the host could not be read.
    var encryption: EncryptionReport?
    /// Whether the tunnel needs another look, although nothing announces a change.
    var isEncryptionPending = false

    package init(isPodNetworkReady: Bool, problems: [String] = []) {
      self.isPodNetworkReady = isPodNetworkReady
      self.problems = problems
    }
  }

  private static let nodes = NeighborWatch.subscription
  private static let services = SubscriptionID(1)
  private static let pods = SubscriptionID(2)
  private static let clusterInfo = SubscriptionID(3)
  /// Only while encryption is not off. No pass waits for it: until it is synced, the saved ranges count.
  private static let serviceRanges = SubscriptionID(4)
  private static let resyncPeriod = Duration.seconds(60)
  /// The resync period of a node that may hold addresses. Each resync renews and announces them.
  private static let renewalPeriod = Duration.seconds(10)
  /// How long a watch that seems connected has to confirm an address that another machine announces.
  private static let confirmationTimeout = Duration.seconds(2)
  /// Changes that come faster are carried out together.
  private static let minimumInterval = Duration.milliseconds(50)
  /// An announcement can be lost, so a new address gets three, a second apart (RFC 4861, section 7.2.6).
  private static let announcementCount = 3

  private let nodeName: String
  private let clusterRanges: [CIDR]
  private let mode: NetworkMode
  private let vxlanPort: Int
  private var view = ClusterView()
  private var own: ClusterView.Member?
  private var unsynced: Set = [nodes, services, pods, clusterInfo]
  private var isServiceWatchBroken = false
  private var effects: [Pass] = []
  private var inProgress: Pass?
  private var conflicts = AddressConflicts()
  private var handovers = AddressHandovers()
  private var dueAt: Duration?
  private var notBefore = Duration.zero
  private var resyncAt = Duration.zero
  private var backoff = Duration.zero
  private var announcementsLeft: [IPAddress: Int] = [:]
  private var rangeProblems: [String] = []
  private var hostProblems: [String] = []
  /// The pod ranges of the last pass after which pods could start.
  private var configuredRanges: [CIDR]?
  /// The report of that pass.
  private var networkReport: NetworkReport?
  /// Those that it has found, in the form of their annotation.
  private var staleAddresses: String?
  /// That of the last pass, whether or not pods can start.
  private var encryption: EncryptionReport?
  private var isReporting = false
  private var reportAt: Duration?
  /// These share the watch of the Nodes.
  var neighbors: NeighborWatch
  var witness: FencingWitness

  /// Without `clusterRanges`, the pod network is the ranges of all nodes.
  package init(
    nodeName: String, clusterRanges: [CIDR] = [], mode: NetworkMode = .auto, vxlanPort: Int = Overlay.port
  ) {
    self.vxlanPort = vxlanPort
    self.nodeName = nodeName
    self.mode = mode
    self.clusterRanges = clusterRanges.map(\.canonical)
    // The path to another plugin's pods is unknown.
    neighbors = NeighborWatch(nodeName: nodeName, isEnabled: mode != .external)
    witness = FencingWitness(nodeName: nodeName)
  }

  package var deadline: Duration? {
    guard inProgress == nil else { return nil }
    return min(passAt, reportAt ?? passAt)
  }

  private var passAt: Duration {
    max(min(dueAt ?? resyncAt, conflicts.deadline ?? resyncAt, resyncAt), notBefore)
  }

  package var unreadyReasons: [String] {
    let isReady = mode == .external ? configuredRanges != nil : configuredRanges?.isEmpty == false
    return isReady ? [] : ["the pod network of node \(nodeName) is not set up"]
  }

  package mutating func takeEffects() -> [Pass] { exchange(&effects, with: []) }

  package mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput] {
    switch input {
    case .started:
      return [
        .subscribe(Self.nodes, Subscription(Node.resource)),
        .subscribe(Self.services, Subscription(Service.resource, fieldSelector: "spec.type=LoadBalancer")),
        .subscribe(Self.pods, Subscription(Pod.resource, fieldSelector: "spec.nodeName=\(nodeName)")),
        .subscribe(
          Self.clusterInfo,
          Subscription(
            ConfigMap.resource, namespace: "kube-public", fieldSelector: "metadata.name=cluster-info")),
      ]
    case .watch(_, .synchronized):
      // The neighbors have heard the other machine, so an address that stays is announced again.
      for address in conflicts.endBarrier() where announcementsLeft[address] == 0 {
        announcementsLeft[address] = 1
      }
      schedule(at: time.uptime)
      return conflicts.beginBarrier() ? [.synchronize(Self.services)] : []
    case .watch(let id, let update):
      let wasSynced = unsynced.isEmpty
      let hasChanged = apply(update, of: id)
      if unsynced.isEmpty, hasChanged || !wasSynced { schedule(at: time.uptime) }
      if unsynced.isEmpty, !wasSynced { resyncAt = time.uptime }
      own = view.nodes[nodeName] ?? own
      if id == Self.services { handovers.apply(services: update, on: nodeName, at: time.uptime) }
      guard id == Self.nodes else { return [] }
      witness.apply(update)
      let outputs = neighbors.handle(input, at: time)
      if handovers.hasSilentFormerHolder(among: neighbors) { schedule(at: time.uptime) }
      return Requester.neighbors.tag(outputs)
    case .response(let id, let response):
      return receive(response, to: id, at: time)
    case .timer:
      guard let deadline, deadline <= time.uptime else { return [] }
      return passAt <= time.uptime ? startPass(at: time.uptime) : report()
    case .becameLeader, .lostLeadership:
      return []
    }
  }

  private mutating func receive(_ response: APIResponse, to id: RequestID, at time: ComponentTime)
    -> [ComponentOutput]
  {
    switch Requester.origin(of: id) {
    case (.neighbors, _), (.witness, _): return receiveAsObserver(response, to: id, at: time)
    case (.agent, _):
      isReporting = false
      guard case .failure(let status) = response else { return [] }
      reportAt = time.uptime + .seconds(1)
      return [
        .log(status.code == 403 ? .warning : .debug, "cannot annotate node \(nodeName): \(status.message)")
      ]
    }
  }

  /// A route, an address or a rule of the host has changed.
  package mutating func hostChanged(at time: ComponentTime) -> [ComponentOutput] {
    schedule(at: time.uptime + .milliseconds(100))
    return []
  }

  /// Another machine has announced these addresses, which the host holds.
  package mutating func heardAnnouncements(of addresses: [IPAddress], at time: ComponentTime)
    -> [ComponentOutput]
  {
    let timeout = isServiceWatchBroken ? .zero : Self.confirmationTimeout
    for address in addresses { conflicts.insert(address, yieldingAt: time.uptime + timeout) }
    return conflicts.beginBarrier() ? [.synchronize(Self.services)] : []
  }

  package mutating func finished(_ outcome: Outcome, at time: ComponentTime) -> [ComponentOutput] {
    guard let pass = inProgress.take() else { preconditionFailure("no pass is in progress") }
    notBefore = time.uptime + Self.minimumInterval
    if let addresses = outcome.pingAddresses {
      neighbors.setAddresses(addresses.merging(view.arbiterAddresses) { $1 })
    }
    if outcome.problems.isEmpty {
      backoff = .zero
    } else {
      backoff = Backoff(initial: .milliseconds(250), maximum: Self.resyncPeriod).delay(after: backoff)
      schedule(at: time.uptime + backoff)
    }
    if announcementsLeft.values.contains(where: { $0 > 0 }) { schedule(at: time.uptime + .seconds(1)) }
    var outputs = Self.log(outcome.problems, replacing: &hostProblems)
    outputs += follow(outcome, of: pass, at: time.uptime)
    if pass.network != nil, outcome.isPodNetworkReady {
      networkReport = outcome.report
      let stale =
        outcome.staleAddresses.isEmpty ? nil : outcome.staleAddresses.map(\.text).joined(separator: ",")
      if exchange(&staleAddresses, with: stale) == nil, stale != nil {
        outputs.append(
          .log(.warning, "pods have addresses of a former range of the Node, so they are restarted"))
      }
    }
    if let network = pass.network, outcome.isPodNetworkReady, configuredRanges != network.podRanges {
      configuredRanges = network.podRanges
      let message =
        network.podRanges.isEmpty
        ? "waiting for node \(nodeName) to get a pod CIDR; the controller manager needs --allocate-node-cidrs"
        : "the pod network \(network.podRanges.commaSeparated) is set up"
      outputs.append(.log(.info, mode == .external ? "the pod network is left to another plugin" : message))
    }
    return outputs + report()
  }

  private mutating func follow(_ outcome: Outcome, of pass: Pass, at uptime: Duration) -> [ComponentOutput] {
    guard let report = outcome.encryption else { return [] }
    if outcome.isEncryptionPending {
      // `tern settings` waits for the handshakes.
      schedule(at: uptime + .seconds(report.state == .preparing ? 1 : PeerChanges.turnSeconds))
    }
    guard pass.network != nil else { return [] }
    let before: PodEncryption = exchange(&encryption, with: report)?.state ?? .off
    guard before != report.state else { return [] }
    var outputs: [ComponentOutput] = []
    if before == .off { outputs.append(.subscribe(Self.serviceRanges, Subscription(ServiceCIDR.resource))) }
    if report.state == .off { outputs.append(.unsubscribe(Self.serviceRanges)) }
    if before == .on { outputs.append(.log(.info, "pod traffic is no longer encrypted")) }
    if report.state == .on { outputs.append(.log(.info, "pod traffic leaves only through WireGuard")) }
    return outputs
  }

  private mutating func schedule(at uptime: Duration) { dueAt = min(dueAt ?? uptime, uptime) }

  private mutating func startPass(at uptime: Duration) -> [ComponentOutput] {
    var outputs = conflicts.expire(at: uptime).map { address -> ComponentOutput in
      .log(
        .warning, "another machine announces \(address.text), so it is given up until an API server responds")
    }
    let isResync = resyncAt <= uptime
    if isResync { resyncAt = uptime + Self.resyncPeriod }
    var pass = Pass(yielded: conflicts.yielded, nodeName: nodeName)
    pass.handovers = handovers.rules(in: view, among: neighbors, at: uptime)
    if unsynced.isEmpty { outputs += plan(&pass, isResync: isResync) }
    if pass.network?.heldAddresses.isEmpty != true { resyncAt = min(resyncAt, uptime + Self.renewalPeriod) }
    dueAt = handovers.deadline
    inProgress = pass
    effects.append(pass)
    return outputs
  }

  private mutating func plan(_ pass: inout Pass, isResync: Bool) -> [ComponentOutput] {
    var (network, problems) = view.desiredNetwork(
      of: nodeName, own: own, clusterRanges: clusterRanges, mode: mode)
    network.heldAddresses.removeAll { pass.yielded.contains($0.address) }
    network.vxlanPort = vxlanPort
    pass.network = network
    var outputs = Self.log(problems, replacing: &rangeProblems)
    var before = exchange(&announcementsLeft, with: [:])
    for address in network.heldAddresses.map(\.address) {
      let left = before.removeValue(forKey: address)
      if left == nil { outputs.append(.log(.info, "holding the LoadBalancer address \(address.text)")) }
      // A node that is cut off from the API must not take an address back from its new holder.
      if left != 0 || (isResync && !isServiceWatchBroken), !conflicts.contains(address) {
        pass.announced.append(address)
      }
      announcementsLeft[address] = max((left ?? Self.announcementCount) - 1, 0)
    }
    outputs += before.keys.sorted().map { .log(.info, "releasing the LoadBalancer address \($0.text)") }
    return outputs
  }

  private mutating func report() -> [ComponentOutput] {
    reportAt = nil
    guard !isReporting, let node = view.nodes[nodeName] else { return [] }
    var annotations = networkAnnotations(differingFrom: node) ?? [:]
    if let encryption, encryption != node.encryption {
      for (key, value) in encryption.annotations { annotations[key] = value }
    }
    guard annotations != [:] else { return [] }
    isReporting = true
    // Looks again later, in case the ranges change while the request is in flight.
    reportAt = notBefore + .seconds(1)
    let patch: JSONValue = ["metadata": ["annotations": annotations]]
    let request = APIRequest.patch(Node.resource, ObjectKey(name: nodeName), uid: node.uid, .merge, patch)
    return Requester.agent.tag([.send(RequestID(0), request)])
  }

  private func networkAnnotations(differingFrom node: ClusterView.Member) -> JSONValue? {
    guard let configuredRanges else { return nil }
    // Another plugin may ignore the Node's ranges, so nobody is to rely on them.
    let ranges = mode == .external ? nil : configuredRanges.commaSeparated
    guard
      node.configuredRanges != ranges || node.report != networkReport || node.staleAddresses != staleAddresses
    else { return nil }
    return [
      NodeNetworkKey.configuredRanges: ranges.map(JSONValue.string) ?? .null,
      NodeNetworkKey.mode: networkReport.map { JSONValue.string($0.mode.rawValue) } ?? .null,
      NodeNetworkKey.linkNetworks: networkReport.map { JSONValue.string($0.networks.commaSeparated) }
        ?? .null,
      NodeNetworkKey.vxlanPort: vxlanPort == Overlay.port ? .null : .string("\(vxlanPort)"),
      NodeNetworkKey.staleAddresses: staleAddresses.map(JSONValue.string) ?? .null,
    ]
  }

  /// A problem that lasts is logged once.
  private static func log(_ problems: [String], replacing known: inout [String]) -> [ComponentOutput] {
    let old = Set(exchange(&known, with: problems))
    return problems.filter { !old.contains($0) }.map { .log(.warning, $0) }
  }

  // MARK: Watches

  /// Returns whether the view has changed.
  private mutating func apply(_ update: WatchUpdate, of id: SubscriptionID) -> Bool {
    if case .replace = update { unsynced.remove(id) }
    switch id {
    case Self.nodes:
      return Self.apply(update, to: &view.nodes) { (Node($0).name, ClusterView.Member(Node($0))) }
    case Self.services:
      isServiceWatchBroken = if case .disconnected = update { true } else { false }
      return Self.apply(update, to: &view.services) { [nodeName] in
        (Service($0).key, ClusterView.addresses(of: Service($0), heldBy: nodeName))
      }
    case Self.clusterInfo:
      // Without the right to read it, the node keeps the state that it has.
      if case .disconnected = update { unsynced.remove(id) }
      return Self.apply(update, to: &view.encryption) {
        (ConfigMap($0).name, ConfigMap($0).data[PodEncryptionKey.name].flatMap(PodEncryption.init(rawValue:)))
      }
    case Self.serviceRanges:
      return Self.apply(update, to: &view.serviceRanges) {
        (ServiceCIDR($0).name, ServiceCIDR($0).spec.cidrs.compactMap { CIDR($0) })
      }
    default:
      // Without the right to read pods, only the copy of their host ports is missing. Any failure counts, because
      // only the first in a row is reported.
      if case .disconnected = update { unsynced.remove(id) }
      return Self.apply(update, to: &view.pods) { (Pod($0).key, PortMapping.all(of: Pod($0))) }
    }
  }

  /// Returns whether the table has changed.
  static func apply<Key, Value: Equatable>(
    _ update: WatchUpdate, to table: inout [Key: Value], entry: (PackedObject) -> (Key, Value?)
  ) -> Bool {
    switch update {
    case .replace(let objects, _):
      let old = exchange(&table, with: [:])
      for (key, value) in objects.map(entry) { table[key] = value }
      return table != old
    case .put(let object):
      let (key, value) = entry(object)
      return exchange(&table[key], with: value) != value
    case .remove(let object):
      return table.removeValue(forKey: entry(object).0) != nil
    case .bookmark, .synchronized, .disconnected, .connected:
      return false
    }
  }
}
