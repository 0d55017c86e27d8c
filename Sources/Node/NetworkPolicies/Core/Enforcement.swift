internal import ControllerRuntime
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import NFTables

/// What a node knows and has decided while the cluster has policies: its pods, their plans and their peers.
///
/// Inputs only mark what is outdated. `prepare` and then `takeUpdate` do the work.
struct Enforcement: Sendable {
  private enum Watch {
    case localPods, namespaces, nameService, apiService
  }

  private let nodeName: String
  private var watches: [SubscriptionID: Watch] = [:]
  private var unlisted: Set<Watch> = [.localPods]
  /// By namespace and name. No namespace's table is empty.
  private var pods: [String: [String: LocalPod]] = [:]
  private var attachments: [PodAttachment] = []
  private var families: [IPAddress.Family] = []
  private var services = ClusterServices()
  /// For the namespaces that have both policies, and pods or attachments on this node.
  private var plans: [String: NamespacePlan] = [:]
  private var outdated: Set<String> = []
  private var needsPlacing = true
  private var peers: PeerIndex
  private var profileSwitch = ProfileSwitch()
  /// `peers` has groups for the profiles in force that no plan has.
  private var hasFormerGroups = false
  /// Of the groups that existed once all else was listed, those that have not been complete yet. Later ones do not
  /// count, or a namespace that keeps changing its selectors would hold up the node's first update for ever.
  private var awaitedGroups: Set<PeerIndex.GroupID>?

  init(nodeName: String, limits: PeerIndex.Limits) {
    self.nodeName = nodeName
    peers = PeerIndex(nodeName: nodeName, limits: limits)
  }

  var subscriptions: [SubscriptionID] { watches.keys.sorted() + peers.subscriptions }
  var knowsLocalPods: Bool { !unlisted.contains(.localPods) }
  var knowsPeers: Bool { awaitedGroups?.isEmpty == true }
  /// Whether `prepare` has more to do without a further input.
  var hasWork: Bool { peers.canRebuild }
  /// Whether the last update has left members, or the removal of sets, for the next.
  var hasBacklog: Bool { peers.hasChanges || (needsPlacing && deadline == nil) }
  /// When an update is due without a further input.
  var deadline: Duration? { profileSwitch.deadline }

  mutating func start(_ counter: inout SubscriptionCounter) -> [ComponentOutput] {
    [subscribe(.localPods, Subscription(Pod.resource, fieldSelector: "spec.nodeName=\(nodeName)"), &counter)]
  }

  private mutating func subscribe(
    _ watch: Watch, _ subscription: Subscription, _ counter: inout SubscriptionCounter
  ) -> ComponentOutput {
    let id = counter.next()
    watches[id] = watch
    unlisted.insert(watch)
    return .subscribe(id, subscription)
  }

  // MARK: Inputs

  mutating func policiesChanged(in namespaces: [String]) { outdated.formUnion(namespaces) }

  mutating func apply(_ update: WatchUpdate, of id: SubscriptionID) {
    guard let watch = watches[id] else { return peers.apply(update, of: id) }
    switch update {
    case .replace(let objects, _):
      unlisted.remove(watch)
      let listed = Set(objects.map { Unstructured($0).key })
      for key in keys(of: watch) where !listed.contains(key) { set(key, to: nil, watch) }
      for object in objects { set(Unstructured(object).key, to: object, watch) }
    case .put(let object): set(Unstructured(object).key, to: object, watch)
    case .remove(let object): set(Unstructured(object).key, to: nil, watch)
    case .bookmark, .synchronized, .disconnected, .connected: break
    }
  }

  private func keys(of watch: Watch) -> [ObjectKey] {
    switch watch {
    case .localPods:
      pods.flatMap { namespace, pods in pods.keys.map { ObjectKey(namespace: namespace, name: $0) } }
    case .namespaces: peers.namespaceLabels.keys.map { ObjectKey(name: $0) }
    case .nameService: [ClusterServices.dnsKey]
    case .apiService: [ClusterServices.apiKey]
    }
  }

  private mutating func set(_ key: ObjectKey, to object: PackedObject?, _ watch: Watch) {
    let oldServices = services
    var clusterIPs: [IPAddress] {
      object.map { Service($0).spec.clusterIPs.compactMap { IPAddress($0) } } ?? []
    }
    switch watch {
    case .localPods:
      let pod = object.flatMap { LocalPod(Pod($0)) }
      guard pods[key.namespace]?[key.name] != pod else { return }
      pods[key.namespace, default: [:]][key.name] = pod
      if pods[key.namespace]?.isEmpty == true { pods[key.namespace] = nil }
      outdated.insert(key.namespace)
      needsPlacing = true
    case .namespaces:
      let labels = object.map { Unstructured($0).labels.dictionary }
      peers.setNamespace(key.name, labels: labels)
      if key.name == ClusterServices.dnsKey.namespace { services.dnsNamespaceLabels = labels ?? [:] }
    case .nameService: services.dnsAddresses = clusterIPs
    case .apiService: services.apiAddresses = clusterIPs
    }
    if services != oldServices { outdated.formUnion(plans.keys) }
  }

  // MARK: Steps

  mutating func prepare(
    _ directory: inout PolicyDirectory, attachments: [PodAttachment], families: [IPAddress.Family],
    podNetworks: [CIDR], _ counter: inout SubscriptionCounter
  ) -> [ComponentOutput] {
    if exchange(&services.podNetworks, with: podNetworks) != podNetworks { outdated.formUnion(plans.keys) }
    if exchange(&self.families, with: families) != families { outdated.formUnion(plans.keys) }
    let attached = Set(attachments.map(\.pod.namespace))
    if attachments != self.attachments {
      outdated.formUnion(attached.symmetricDifference(self.attachments.map(\.pod.namespace)))
      (self.attachments, needsPlacing) = (attachments, true)
    }
    var outputs: [ComponentOutput] = []
    for namespace in exchange(&outdated, with: []).sorted() {
      let isLocal = pods[namespace] != nil || attached.contains(namespace)
      outputs += compile(namespace, isLocal ? directory.policies(in: namespace) : ([], true))
    }
    if !plans.isEmpty, watches.count == 1 {
      for (watch, key) in [
        (Watch.nameService, ClusterServices.dnsKey), (.apiService, ClusterServices.apiKey),
      ] {
        let service = Subscription(
          Service.resource, namespace: key.namespace, fieldSelector: "metadata.name=\(key.name)")
        outputs.append(subscribe(watch, service, &counter))
      }
      outputs.append(subscribe(.namespaces, Subscription(Namespace.resource, onlyMetadata: true), &counter))
    }
    if needsPlacing { updatePeers() }
    outputs += peers.planFeeds(&counter)
    peers.rebuild()
    if unlisted.isEmpty, !knowsPeers {
      let incomplete = peers.incompleteGroups
      awaitedGroups = awaitedGroups?.intersection(incomplete) ?? incomplete
    }
    return outputs
  }

  private mutating func compile(_ namespace: String, _ found: (policies: [Policy], isComplete: Bool))
    -> [ComponentOutput]
  {
    let old = plans.removeValue(forKey: namespace)
    if old != nil || !found.policies.isEmpty { needsPlacing = true }
    guard let last = found.policies.last else { return [] }
    let plan =
      found.isComplete
      ? PolicyCompiler.compile(
        found.policies, for: (pods[namespace] ?? [:]).mapValues(\.record), families: families,
        services: services)
      : NamespacePlan(overflow: last)
    plans[namespace] = plan
    guard let policy = plan.overflow, policy.subject != old?.overflow?.subject else { return [] }
    let effect = found.isComplete ? "some of what they allow is dropped" : "its pods there are cut off"
    let message =
      "The NetworkPolicies of namespace \(namespace) are too large for node \(nodeName), so \(effect). "
      + "Use fewer rules and selectors"
    return [.log(.warning, message), event(policy.subject, reason: "NetworkPolicyTooLarge", message)]
  }

  private mutating func updatePeers() {
    var owners: [PeerSelector: Set<String>] = [:]
    for (namespace, plan) in plans {
      for selector in plan.selectors { owners[selector, default: []].insert(namespace) }
    }
    let plannedCount = owners.count
    owners.merge(profileSwitch.selectors) { $0.union($1) }
    hasFormerGroups = owners.count > plannedCount
    peers.setSelectors(owners)
    var local: [String: [String: PodRecord]] = [:]
    for attachment in attachments {
      guard let record = pod(of: attachment)?.record else { continue }
      local[attachment.pod.namespace, default: [:]][attachment.pod.name, default: record].addresses +=
        attachment.addresses
    }
    peers.setLocalPods(local)
  }

  /// Nil if the API has no such pod, not yet or no longer.
  private func pod(of attachment: PodAttachment) -> LocalPod? {
    let pod = pods[attachment.pod.namespace]?[attachment.pod.name]
    return attachment.uid.isEmpty || attachment.uid == pod?.sandboxUID ? pod : nil
  }

  /// There have been no tables until now.
  mutating func notePodsAreOpen() { profileSwitch.assumeOpen(attachments) }

  /// With `isReplacement`, the ruleset is a new one.
  mutating func takeUpdate(for ruleset: inout PolicyRuleset, isReplacement: Bool, at now: Duration)
    -> PolicyUpdate
  {
    var update = PolicyUpdate(tables: isReplacement ? ruleset.tables : nil)
    let changes = isReplacement ? peers.takeAll() : peers.takeChanges()
    if unlisted.isEmpty { peers.noteLoadedGroups() }
    if needsPlacing || isReplacement {
      place(in: &ruleset, &update, at: now)
      // The groups of former profiles go with the update after the one that ends their use.
      needsPlacing = deadline != nil || hasFormerGroups
    }
    ruleset.add(changes, to: &update)
    return update
  }

  private mutating func place(in ruleset: inout PolicyRuleset, _ update: inout PolicyUpdate, at now: Duration)
  {
    let closed: ProfileSwitch.Profiles = [
      .ingress: Profile(direction: .ingress), .egress: Profile(direction: .egress),
    ]
    var wanted: [PodAttachment: ProfileSwitch.Profiles] = [:]
    for attachment in attachments {
      wanted[attachment] =
        plans[attachment.pod.namespace].map { plan in
          isolations(of: attachment)?.mapValues { plan.profiles[$0.profile] } ?? closed
        } ?? [:]
    }
    let granted = profileSwitch.advance(to: wanted, at: now) { [peers, unlisted] profile in
      // An egress rule may turn out to allow the DNS or the API.
      (unlisted.isEmpty || profile.direction == .ingress)
        && profile.allowances.compactMap(\.peers).allSatisfy(peers.hasLoaded)
    }
    let planned = plans.sorted { $0.key < $1.key }.flatMap(\.value.profiles)
    ruleset.place(
      attachments.map { ($0, granted[$0] ?? closed) },
      profiles: Direction.allCases.compactMap { closed[$0] } + planned, ids: peers.ids, into: &update)
  }

  private func isolations(of attachment: PodAttachment) -> [Direction: NamespacePlan.Isolation]? {
    pod(of: attachment) == nil ? nil : plans[attachment.pod.namespace]?.pods[attachment.pod.name]
  }

  // MARK: Events

  /// A warning if running pods have no attachment, as when the runtime keeps its records elsewhere.
  var unattachedPods: [ComponentOutput] {
    let attached = Set(attachments.map(\.pod))
    let missing = keys(of: .localPods).filter {
      pods[$0.namespace]?[$0.name]?.hasAddress == true && !attached.contains($0)
    }
    guard let example = missing.min() else { return [] }
    let message =
      "the runtime has no CNI result for \(missing.count) pods, such as \(example), so they have no network "
      + "until they get a new sandbox. If new pods have none either, check --cni-cache-dir"
    return [.log(.warning, message)]
  }

  /// An event on the pod whose policies have dropped the connection. It names no pod of another namespace.
  func explain(_ drop: DroppedConnection) -> ComponentOutput? {
    guard let attachment = attachments.first(where: { $0.addresses.contains(drop.pod) }),
      let pod = pod(of: attachment), let names = isolations(of: attachment)?[drop.direction]?.policies
    else { return nil }
    let (key, transport) = (attachment.pod, drop.transport.name.uppercased())
    let ends = drop.direction == .ingress ? "from \(drop.peer.text) to" : "to \(drop.peer.text)"
    let listed =
      names.prefix(10).joined(separator: ", ") + (names.count > 10 ? " and \(names.count - 10) more" : "")
    var message =
      "Dropped a connection \(ends) \(transport) port \(drop.port): the pod is isolated for "
      + "\(drop.direction.rawValue) by NetworkPolicy \(listed), and no rule allows it"
    if plans[key.namespace]?.overflow != nil || peers.isTruncated(for: key.namespace) {
      message += ". The namespace's policies exceed this node's limits, so rules or peers are missing"
    }
    let subject = RecordedEvent.Subject(apiVersion: "v1", kind: "Pod", key: key, uid: pod.uid)
    return event(subject, reason: "NetworkPolicyDrop", message)
  }

  private func event(_ subject: RecordedEvent.Subject, reason: String, _ message: String) -> ComponentOutput {
    var event = RecordedEvent(subject, .warning, reason: reason, message: message, source: "node-network")
    event.host = nodeName
    return .event(event)
  }
}
