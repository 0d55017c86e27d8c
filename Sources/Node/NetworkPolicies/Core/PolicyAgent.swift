internal import ControllerRuntime
internal import HostNetworking
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import Timing

/// Decides when a node's tables for NetworkPolicies change, and says on the Node whether they are enforced.
///
/// At most one effect is in progress. The tables of an earlier process stay until all that they depend on is known
/// again. In a cluster without policies there are no tables, and only the policies and the own Node are watched.
struct PolicyAgent: HostedComponent {
  enum Effect: Sendable {
    /// From now on the process calls `attachmentsChanged`. It needs no `finished`.
    case followAttachments
    /// Cuts off all pods. It needs no `finished`, but `closureFailed` if it fails.
    case close
    case update(PolicyUpdate)
    case removeTables
  }

  enum Outcome: Sendable {
    case done
    /// The tables are loaded, but may not be after a boot.
    case incomplete(String)
    case failed(String)
  }

  private enum Tables: Sendable {
    /// Whatever an earlier process has left, or nothing since a boot or an upgrade. A replacement waits for the
    /// peers, so that it drops nothing that is allowed.
    case inherited
    case absent
    case loaded(PolicyRuleset)
    case damaged
  }

  static let annotation = NodeNetworkKey.policies
  /// While an effect takes longer, the rules no longer follow the cluster.
  static let effectTimeout = Duration.seconds(30)
  private static let backoff = Backoff(initial: .milliseconds(50), maximum: .seconds(10))

  private let nodeName: String
  private let clusterRanges: [CIDR]
  private let limits: PeerIndex.Limits
  private var counter = SubscriptionCounter()
  private let policyWatch: SubscriptionID
  private let nodeWatch: SubscriptionID
  private var directory = PolicyDirectory()
  private var hasListedPolicies = false
  private var node: Node?
  /// They outlast the Node, as its pods do.
  private var podRanges: [CIDR] = []
  private var attachments: [PodAttachment]?
  private var followsAttachments = false
  /// Nil while the cluster has no policies.
  private var enforcement: Enforcement?
  private var tables = Tables.inherited
  private var effects: [Effect] = []
  /// Whether the effect in progress, if there is one, replaces or removes the tables.
  private var inProgressIsWhole: Bool?
  /// When that effect is overdue. Nil once it is.
  private var effectDeadline: Duration?
  private var isDue = false
  private var notBefore = Duration.zero
  private var failures = 0
  /// Nil until an effect has shown it.
  private var isEffective: Bool?
  private var watches: WatchHealth
  private var hasUserspaceProxy = false
  /// The families whose packets cross the bridge unseen.
  private var unfiltered: Set<IPAddress.Family> = []
  /// When the annotation may be written again. Nil while a request is in flight.
  private var reportAt: Duration? = .zero

  /// Without `clusterRanges`, the Node's own stand for the pod network.
  init(nodeName: String, clusterRanges: [CIDR] = [], limits: PeerIndex.Limits = PeerIndex.Limits()) {
    self.nodeName = nodeName
    self.clusterRanges = clusterRanges
    self.limits = limits
    var counter = SubscriptionCounter()
    (policyWatch, nodeWatch) = (counter.next(), counter.next())
    self.counter = counter
    watches = WatchHealth(reference: nodeWatch)
  }

  var deadline: Duration? {
    [stepTime, effectDeadline, report == nil ? nil : reportAt, watches.deadline].compactMap { $0 }.min()
  }

  private var stepTime: Duration? {
    guard inProgressIsWhole == nil else { return nil }
    return isDue ? notBefore : enforcement?.deadline.map { max($0, notBefore) }
  }

  mutating func takeEffects() -> [Effect] { exchange(&effects, with: []) }

  mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput] {
    switch input {
    case .started:
      return [
        .subscribe(policyWatch, Subscription(NetworkPolicy.resource)),
        .subscribe(nodeWatch, Subscription(Node.resource, fieldSelector: "metadata.name=\(nodeName)")),
      ]
    case .watch(_, .bookmark), .becameLeader, .lostLeadership:
      return []
    case .watch(let id, let update):
      isDue = true
      watches.note(update, of: id, at: time.uptime)
      switch id {
      case policyWatch: applyToPolicies(update)
      case nodeWatch: applyToNode(update)
      default: enforcement?.apply(update, of: id)
      }
      return []
    case .response(_, let response):
      // After a success too, because the watch takes a moment to show it.
      reportAt = time.uptime + .seconds(2)
      guard case .failure(let status) = response else { return [] }
      return [
        .log(status.code == 403 ? .warning : .debug, "cannot annotate node \(nodeName): \(status.message)")
      ]
    case .timer:
      var outputs = stepTime.map { $0 <= time.uptime } == true ? step(at: time.uptime) : []
      if let deadline = effectDeadline, deadline <= time.uptime {
        effectDeadline = nil
        let seconds = Self.effectTimeout.components.seconds
        outputs.append(
          .log(.warning, "an update of the rules of NetworkPolicies has not ended after \(seconds) s"))
      }
      if watches.expire(at: time.uptime) {
        let message =
          "NetworkPolicies are no longer kept current on node \(nodeName): a watch has been broken for "
          + "\(WatchHealth.timeout.components.seconds) s while that of the Node works. See the API server's log"
        outputs.append(.log(.warning, message))
      }
      if let report, let reportAt, reportAt <= time.uptime {
        self.reportAt = nil
        outputs.append(.send(RequestID(0), report))
      }
      return outputs
    }
  }

  /// They are in the order of their age, the oldest first.
  mutating func attachmentsChanged(to all: [PodAttachment]) {
    (attachments, isDue) = (all, true)
  }

  /// The connections of a proxy in user space are the node's own, which no rule can tell from probes.
  mutating func foundUserspaceProxy(_ isPresent: Bool) -> [ComponentOutput] {
    guard exchange(&hasUserspaceProxy, with: isPresent) != isPresent, isPresent else { return [] }
    let message =
      "NetworkPolicies do not hold for connections through Services, because the proxy of node \(nodeName) "
      + "forwards in user space. Run it with --proxy-mode nftables"
    return [.log(.warning, message)]
  }

  /// Takes the families for which br_netfilter cannot be switched on.
  mutating func foundUnfilteredBridge(for families: Set<IPAddress.Family>) -> [ComponentOutput] {
    guard exchange(&unfiltered, with: families) != families, !families.isEmpty else { return [] }
    let names = families.map { "net.bridge.bridge-nf-call-\($0.header)tables" }.sorted()
    let message =
      "NetworkPolicies cannot hold between this node's pods, because \(names.joined(separator: " and ")) "
      + "cannot be set to 1. Load the kernel module br_netfilter"
    return [.log(.error, message)]
  }

  /// Another program has changed a table.
  mutating func tablesWereLost() -> [ComponentOutput] {
    let cause = "another program has changed the tables tern-policy"
    switch tables {
    case .loaded:
      (tables, isDue) = (.damaged, true)
      return [.log(.warning, "\(cause), so they are replaced")]
    case .inherited:
      effects.append(.close)
      return [.log(.warning, "\(cause), so pods are cut off until the NetworkPolicies are known")]
    case .absent, .damaged:
      return []
    }
  }

  mutating func closureFailed(_ problem: String) -> [ComponentOutput] {
    if case .inherited = tables { isEffective = false }
    return [.log(.error, "pods are open until the NetworkPolicies are known: \(problem)")]
  }

  /// Reports one of them for each pod and direction.
  func dropped(_ connections: [DroppedConnection]) -> [ComponentOutput] {
    var seen: [Direction: Set<IPAddress>] = [:]
    return connections.filter { seen[$0.direction, default: []].insert($0.pod).inserted }
      .compactMap { enforcement?.explain($0) }
  }

  mutating func finished(_ outcome: Outcome, at time: ComponentTime) -> [ComponentOutput] {
    guard let isWhole = inProgressIsWhole.take() else { preconditionFailure("no effect is in progress") }
    (isDue, effectDeadline) = (true, nil)
    switch outcome {
    case .done:
      failures = 0
      // A removal does not show that what has failed before would work now.
      if case .absent = tables { isEffective = isEffective ?? true } else if isWhole { isEffective = true }
      return []
    case .incomplete(let problem):
      (failures, isEffective) = (0, false)
      return [.log(.error, problem)]
    case .failed(let problem):
      failures += 1
      (tables, notBefore) = (.damaged, time.uptime + Self.backoff.delay(afterFailures: failures - 1))
      if isWhole { isEffective = false }
      return [
        .log(.error, "cannot update the rules of NetworkPolicies, and will replace them all: \(problem)")
      ]
    }
  }

  private mutating func applyToPolicies(_ update: WatchUpdate) {
    if case .replace = update { hasListedPolicies = true }
    let changed = directory.apply(update)
    enforcement?.policiesChanged(in: changed)
  }

  private mutating func applyToNode(_ update: WatchUpdate) {
    switch update {
    case .replace(let objects, _): node = objects.first.map { Node($0) }
    case .put(let object): node = Node(object)
    case .remove: node = nil
    case .bookmark, .synchronized, .disconnected, .connected: break
    }
    if let ranges = node?.podRanges, !ranges.isEmpty { podRanges = ranges }
  }

  /// Whether the tables, even if they are right, are bypassed or do not follow the cluster.
  private var isImpaired: Bool {
    watches.hasFailures || hasUserspaceProxy || (inProgressIsWhole != nil && effectDeadline == nil)
      || unfiltered.contains { family in
        podRanges.isEmpty || podRanges.contains { $0.address.family == family }
      }
  }

  /// The request that corrects the Node's annotation, if that is wrong.
  private var report: APIRequest? {
    guard let node, let isEnforced = isImpaired ? false : isEffective,
      isEnforced != (node.annotations[Self.annotation] == "enforced")
    else { return nil }
    let patch: JSONValue = ["metadata": ["annotations": [Self.annotation: isEnforced ? "enforced" : .null]]]
    return .patch(node, .merge, patch)
  }

  // MARK: Steps

  private mutating func step(at now: Duration) -> [ComponentOutput] {
    isDue = false
    defer {
      let (own, current) = ([policyWatch, nodeWatch], self.enforcement)
      watches.keep(only: own + (current?.subscriptions ?? []))
    }
    guard hasListedPolicies else { return [] }
    guard !directory.isEmpty else {
      if case .absent = tables {} else { begin(.removeTables, isWhole: true, at: now) }
      tables = .absent
      return enforcement.take()?.subscriptions.map { .unsubscribe($0) } ?? []
    }
    guard var enforcement = enforcement.take() else {
      if !exchange(&followsAttachments, with: true) { effects.append(.followAttachments) }
      self.enforcement = Enforcement(nodeName: nodeName, limits: limits)
      return self.enforcement?.start(&counter) ?? []
    }
    defer { self.enforcement = enforcement }
    guard enforcement.knowsLocalPods, let attachments, !podRanges.isEmpty else { return [] }
    let layout = PolicyTables(podRanges: podRanges)
    let outputs = enforcement.prepare(
      &directory, attachments: attachments.current(in: podRanges), families: layout.families,
      podNetworks: clusterRanges.isEmpty ? podRanges : clusterRanges, &counter)
    isDue = enforcement.hasWork
    if case .inherited = tables, !enforcement.knowsPeers { return outputs }

    var (ruleset, isReplacement) = (PolicyRuleset(layout), true)
    if case .loaded(let loaded) = tables, loaded.tables == layout {
      (ruleset, isReplacement) = (loaded, false)
    }
    if case .absent = tables { enforcement.notePodsAreOpen() }
    let update = enforcement.takeUpdate(for: &ruleset, isReplacement: isReplacement, at: now)
    (tables, isDue) = (.loaded(ruleset), isDue || enforcement.hasBacklog)
    if !update.isEmpty { begin(.update(update), isWhole: isReplacement, at: now) }
    guard isReplacement else { return outputs }
    return outputs + [.log(.info, "loading the rules of NetworkPolicies")] + enforcement.unattachedPods
  }

  private mutating func begin(_ effect: Effect, isWhole: Bool, at now: Duration) {
    effects.append(effect)
    (inProgressIsWhole, effectDeadline) = (isWhole, now + Self.effectTimeout)
  }
}
