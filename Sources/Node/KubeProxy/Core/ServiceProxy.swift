internal import Bytes
internal import ControllerRuntime
internal import HostNetworking
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import MetricTypes
internal import Timing

/// Decides what a node does with connections to Services. The work for a change depends only on its own Service.
///
/// Nothing is programmed until all watches are synced, so the rules of a former process stay in force until then.
struct ServiceProxy: HostedComponent {
  enum Watch: Int, CaseIterable {
    case services, slices, node, serviceCIDRs, lostNodes

    var id: SubscriptionID { SubscriptionID(rawValue) }
  }

  private enum Phase: Equatable {
    case idle
    case applying
    /// A trial of the search is in flight.
    case searching
    /// The trial of a refused Service is in flight.
    case retrying(ObjectKey)
    case backingOff(until: Duration)
  }

  private static let proxyNameSelector = "!service.kubernetes.io/service-proxy-name"
  /// The proxy is unhealthy once a change has waited this long, as upstream's is by default.
  private static let healthTimeout = Duration.seconds(60)
  /// After this long without a failure, the next one is repaired at once.
  private static let calmPeriod = Duration.seconds(10)
  private static let repairBackoff = Backoff(initial: .milliseconds(200), maximum: .seconds(5))
  /// An update takes no further Service once it has this many entries, so that others' changes come in between.
  private static let entriesPerUpdate = 5000
  /// After a search of the conntrack table that has taken longer than this, the next waits four times as long as it took.
  private static let slowFlowSearch = Duration.milliseconds(250)

  private let settings: ServiceProxySettings
  private var directory: ServiceDirectory
  private(set) var node = NodeInfo()
  private var serviceRanges: [String: [CIDR]] = [:]
  private var unsynced = Set(Watch.allCases).subtracting([.lostNodes])

  private var limiter: ServiceLimiter
  /// What is in `table` for each Service, because removing that is work too.
  private var entries: [ObjectKey: Int] = [:]
  private var table = RouteTable()
  private(set) var healthChecks: [ObjectKey: HealthCheck] = [:]
  private var staleFlows = StaleFlows()
  private var failedServers = FailedServers()
  private var lostNodes: LostNodes
  private var isDeletingFlows = false
  private var nextFlowSearch = Duration.zero
  private var layout = NetworkLayout()
  private var needsReplacement = true
  private var phase = Phase.idle
  private var failures: (count: Int, lastAt: Duration)?
  /// Invariant: `table` does not change during a search.
  private var search: CulpritSearch?
  private var refused: RefusedServices
  private var programs: ProgramPorts
  /// The replacement after a search takes no further change, or a stream of refused Services could starve it.
  private var hasFoundCulprits = false

  private var uptime = Duration.zero
  private var pendingSince: Duration?
  /// When an update last succeeded.
  private(set) var lastUpdated: Timestamp?
  private var changeCounts = (services: 0, slices: 0)
  private var latency = ProgrammingLatency()

  init(_ settings: ServiceProxySettings) {
    self.settings = settings
    directory = ServiceDirectory(nodeName: settings.nodeName)
    lostNodes = LostNodes(ownName: settings.nodeName)
    limiter = ServiceLimiter(settings)
    refused = RefusedServices(nodeName: settings.nodeName)
    programs = ProgramPorts(settings)
  }

  var deadline: Duration? {
    guard limiter.reports.isEmpty, refused.reports.isEmpty, programs.reports.isEmpty else { return uptime }
    if case .backingOff(let until) = phase { return until }
    guard phase == .idle, unsynced.isEmpty else { return nil }
    guard directory.changed.isEmpty else { return uptime }
    return [needsFlowSearch ? nextFlowSearch : nil, refused.deadline].compactMap(\.self).min()
  }

  private var needsFlowSearch: Bool { !staleFlows.isEmpty || lostNodes.isWaiting }

  func isHealthy(at uptime: Duration) -> Bool {
    pendingSince.map { uptime - $0 < Self.healthTimeout } ?? true
  }

  // MARK: Inputs

  mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput] {
    uptime = time.uptime
    switch input {
    case .started:
      latency.startTime = time.now
      return Watch.allCases.map { .subscribe($0.id, subscription($0)) }
    case .watch(let id, let update):
      if let watch = Watch(rawValue: id.rawValue) { return handle(update, of: watch) }
    case .timer:
      if case .backingOff(let until) = phase, until <= uptime { phase = .idle }
      return limiter.takeReports() + refused.takeReports() + programs.takeReports()
    case .response, .becameLeader, .lostLeadership:
      break
    }
    return []
  }

  /// The machine's programs listen on these sockets, or keep them by `PortReservations`.
  mutating func observe(programSockets: Set<Frontend>) {
    for key in programs.observe(programSockets) { directory.changed.insert(key) }
  }

  /// The last update is in force. `flowSearch` is how long it took to reset connections and delete stale flows.
  mutating func updateSucceeded(at time: ComponentTime, flowSearch: Duration = .zero) {
    uptime = time.uptime
    lastUpdated = time.now
    latency.updateSucceeded(at: time.now)
    if isDeletingFlows { staleFlows = StaleFlows() }
    failedServers.updateEnded(hasSucceeded: true)
    lostNodes.updateEnded(hasSucceeded: true)
    if flowSearch > Self.slowFlowSearch { nextFlowSearch = uptime + flowSearch * 4 }
    pendingSince = nil
    phase = .idle
    if needsReplacement { backOff() }
  }

  /// The last update was not carried out, so it is unknown what is in force.
  mutating func updateFailed(at time: ComponentTime) {
    uptime = time.uptime
    needsReplacement = true
    failedServers.updateEnded(hasSucceeded: false)
    lostNodes.updateEnded(hasSucceeded: false)
    backOff()
  }

  /// The last update has failed although it depended on nothing that was in force. A Service may be the cause.
  mutating func replacementFailed(at time: ComponentTime) {
    updateFailed(at: time)
    search = CulpritSearch(among: table.services)
  }

  /// The last update was a trial. `refusal` is nil if it was accepted.
  mutating func trialEnded(refusal: String?, at time: ComponentTime) {
    uptime = time.uptime
    if case .retrying(let key) = exchange(&phase, with: .idle) {
      refused.trialEnded(of: key, isAccepted: refusal == nil, at: uptime)
      if refusal == nil { directory.changed.insert(key) }
      return
    }
    search?.record(refusal: refusal)
    guard search?.next == nil, let culprits = search.take()?.culprits else { return }
    hasFoundCulprits = !culprits.isEmpty
    for culprit in culprits {
      let key = culprit.service
      if let service = directory.services[key] {
        refused.insert(culprit, uid: service.uid, routes: table.routes(of: key), at: uptime)
      }
      leaveOut(key)
    }
  }

  /// The last update was a trial that could not be run, which says nothing about its Services. A search ends
  /// without culprits, and a refused Service waits for its next trial.
  mutating func trialFailed(at time: ComponentTime) {
    uptime = time.uptime
    search = nil
    if case .retrying(let key) = exchange(&phase, with: .idle) {
      refused.trialEnded(of: key, isAccepted: false, at: uptime)
    }
  }

  /// Another program has changed what was in force. Returns false if a replacement was already due.
  mutating func rulesWereLost(at time: ComponentTime) -> Bool {
    uptime = time.uptime
    guard !needsReplacement else { return false }
    needsReplacement = true
    if phase == .idle { backOff() }
    return true
  }

  /// The first repair is immediate. Later ones wait, so that two programs cannot keep the node busy.
  private mutating func backOff() {
    let count = failures.map { uptime - $0.lastAt < Self.calmPeriod ? $0.count + 1 : 0 } ?? 0
    failures = (count, uptime)
    let delay = Self.repairBackoff.delay(afterFailures: count)
    phase = count == 0 ? .idle : .backingOff(until: uptime + delay)
  }

  private func subscription(_ watch: Watch) -> Subscription {
    switch watch {
    case .services: Subscription(Service.resource, labelSelector: Self.proxyNameSelector)
    case .slices: Subscription(EndpointSlice.resource, labelSelector: "!service.kubernetes.io/headless")
    case .node: Subscription(Node.resource, fieldSelector: "metadata.name=\(settings.nodeName)")
    case .serviceCIDRs: Subscription(ServiceCIDR.resource)
    case .lostNodes: Subscription(Node.resource, labelSelector: NodeSilence.label)
    }
  }

  private mutating func handle(_ update: WatchUpdate, of watch: Watch) -> [ComponentOutput] {
    switch update {
    case .replace(let objects, _):
      unsynced.remove(watch)
      replace(objects, of: watch)
    case .put(let object):
      put(object, of: watch)
    case .remove(let object):
      remove(object, of: watch)
    case .disconnected(let status) where watch == .serviceCIDRs && [403, 404].contains(status.code):
      // The proxy can work without them. A later success still takes effect.
      unsynced.remove(watch)
    case .bookmark, .synchronized, .connected, .disconnected:
      break
    }
    return []
  }

  private mutating func replace(_ objects: [PackedObject], of watch: Watch) {
    switch watch {
    case .services: directory.replaceServices(objects.lazy.map { Service($0) })
    case .slices:
      directory.replaceSlices(objects.lazy.map { EndpointSlice($0) })
      for object in objects { failedServers.note(EndpointSlice(object)) }
    case .lostNodes: lostNodes.replace(objects.map { Node($0) })
    case .node, .serviceCIDRs:
      if watch == .node { node.isEligible = false } else { serviceRanges = [:] }
      for object in objects { put(object, of: watch) }
    }
  }

  private mutating func put(_ object: PackedObject, of watch: Watch) {
    switch watch {
    case .services:
      changeCounts.services += 1
      directory.put(Service(object))
    case .slices:
      changeCounts.slices += 1
      let slice = EndpointSlice(object)
      if let service = directory.put(slice) { latency.note(slice, of: service) }
      failedServers.note(slice)
    case .node:
      let new = NodeInfo(Node(object))
      if new.zone != node.zone || new.addresses != node.addresses
        || new.sharedAddresses != node.sharedAddresses || new.vxlanPort != node.vxlanPort
      {
        directory.markAllChanged()
      }
      node = new
    case .lostNodes: lostNodes.put(Node(object))
    case .serviceCIDRs:
      let range = ServiceCIDR(object)
      serviceRanges[range.name] = range.spec.cidrs.compactMap { CIDR($0) }
    }
  }

  private mutating func remove(_ object: PackedObject, of watch: Watch) {
    switch watch {
    case .services:
      changeCounts.services += 1
      directory.removeService(Service(object).key)
    case .slices:
      changeCounts.slices += 1
      directory.removeSlice(EndpointSlice(object).key)
    // The pods of a deleted Node may still run, and keep their routes.
    case .node: node.isEligible = false
    case .serviceCIDRs: serviceRanges[ServiceCIDR(object).name] = nil
    case .lostNodes: lostNodes.remove(Node(object).name)
    }
  }

  // MARK: Outputs

  mutating func takeEffects() -> [ProxyUpdate] {
    guard unsynced.isEmpty, phase == .idle else { return [] }
    let ranges = serviceRanges.sorted { $0.key < $1.key }.flatMap(\.value)
    let current = NetworkLayout(settings, node: node, serviceRanges: ranges)
    let replaces = needsReplacement || current != layout
    if let group = search?.next {
      phase = .searching
      return [trial(of: group.map { ($0, table.routes(of: $0)) })]
    }
    if !replaces, let (key, routes) = refused.takeTrial(at: uptime) {
      phase = .retrying(key)
      return [trial(of: [(key, routes)])]
    }
    isDeletingFlows = nextFlowSearch <= uptime
    let isDue = replaces || (isDeletingFlows && needsFlowSearch)
    guard isDue || !directory.changed.isEmpty || failedServers.isWaiting else { return [] }

    let portsChanged = exchange(&hasFoundCulprits, with: false) ? false : reconcileChangedServices()
    var update = ProxyUpdate(changes: table.takeChanges())
    let lost = failedServers.isWaiting ? failedServers.take(routes: table.routes(of: FailedServers.key)) : nil
    let followingChanged = programs.reviewFollowing()
    guard isDue || portsChanged || followingChanged || !update.changes.isEmpty || lost != nil else {
      latency.discardReconciled()
      return []
    }
    for change in update.changes { staleFlows.note(change) }
    lostNodes.note(update.changes)
    if replaces {
      (layout, needsReplacement) = (current, false)
      update = ProxyUpdate(layout: current, changes: table.all)
      for change in update.changes { staleFlows.note(change) }
    }
    if replaces || portsChanged {
      update.healthCheckPorts = Dictionary(healthChecks.map { ($1.port, $0) }, uniquingKeysWith: min)
    }
    if isDeletingFlows {
      update.staleFlows = staleFlows
      (update.lostServers, update.returnedRanges) = lostNodes.take(table: table)
    }
    update.lostConnections = lost
    update.followsListeners = programs.isFollowing
    phase = .applying
    pendingSince = pendingSince ?? uptime
    return [update]
  }

  private func trial(of services: [(ObjectKey, [(Frontend, Route)])]) -> ProxyUpdate {
    var routes = RouteTable()
    for (key, claimed) in services { routes.set(claimed, of: key) }
    return ProxyUpdate(layout: layout, changes: routes.all, isTrial: true)
  }

  private mutating func leaveOut(_ key: ObjectKey) {
    table.set([], of: key)
    healthChecks[key] = nil
  }

  /// Returns whether a health check node port has changed.
  private mutating func reconcileChangedServices() -> Bool {
    // The first update replaces the table of a former process, so it must have every Service.
    let isFirst = lastUpdated == nil
    if isFirst {
      for key in directory.changed.members.sorted() { _ = measure(key) }
    }
    var (portsChanged, total) = (false, 0)
    for namespace in directory.changed.beginRound() {
      while isFirst || total < Self.entriesPerUpdate, let key = directory.changed.take(from: namespace) {
        let port = healthChecks[key]?.port
        let work = reconcile(key)
        directory.changed.charge(work, to: namespace)
        total += work
        if healthChecks[key]?.port != port { portsChanged = true }
      }
    }
    return portsChanged
  }

  /// Enters the Service into its namespace's budget. The size is nil if the Service is gone.
  private mutating func measure(_ key: ObjectKey) -> (size: ServiceSize?, slices: [SliceInfo], unread: Int) {
    let (slices, unread) = directory.slices(of: key, limit: settings.maxServiceEntries)
    let size = directory.services[key].map { ServiceSize($0, slices: slices, node: node) }
    for other in limiter.record(size, of: key) { directory.changed.insert(other) }
    return (size, slices, unread)
  }

  /// Returns the work, in entries.
  private mutating func reconcile(_ key: ObjectKey) -> Int {
    latency.reconciled(key)
    let (size, slices, unread) = measure(key)
    var work = 1 + unread + (entries.removeValue(forKey: key) ?? 0)
    for slice in slices { work += 1 + slice.ports.count + slice.members.count }
    guard let size, let service = directory.services[key] else {
      leaveOut(key)
      refused.remove(key)
      programs.remove(key)
      return work
    }
    let served = limiter.admit(size, of: key, uid: service.uid, unreadSlices: unread)
    var subset: EndpointSelection.Subset?
    if served[.endpoints] < size[.endpoints] {
      subset = EndpointSelection.Subset(count: served[.endpoints], seed: FNV1a.hash64(settings.nodeName.utf8))
    }
    let wanted = service.reduced(to: served).routes(of: key, slices: slices, node: node, subset: subset)
    let routes = programs.admit(wanted, of: key, uid: service.uid)
    guard !refused.holdBack(routes, of: key) else { return work + served.cost }
    table.set(routes, of: key)
    healthChecks[key] = HealthCheck(service, slices: slices)
    entries[key] = served.cost
    return work + served.cost
  }

  func writeMetrics(into text: inout MetricText, at time: ComponentTime) {
    func write(_ suffix: String, _ kind: MetricText.Kind, _ help: String, _ value: Double) {
      text.family("kubeproxy_sync_proxy_rules_" + suffix, kind, help)
      text.sample("kubeproxy_sync_proxy_rules_" + suffix, "", value)
    }
    write("service_changes_total", .counter, "Changes of Services.", Double(changeCounts.services))
    write("endpoint_changes_total", .counter, "Changes of EndpointSlices.", Double(changeCounts.slices))
    let last = lastUpdated.map { Double($0.seconds) + Double($0.nanoseconds) / 1e9 } ?? 0
    write("last_timestamp_seconds", .gauge, "When the rules were last updated.", last)
    write(
      "service_changes_pending", .gauge, "Services that wait for their turn.",
      Double(directory.changed.members.count))
    text.family("tern_proxy_reduced_services", .gauge, "Services that are too large to be served in full.")
    text.sample("tern_proxy_reduced_services", "", Double(limiter.reducedCount))
    text.family("tern_proxy_refused_services", .gauge, "Services that are left out because nft refuses them.")
    text.sample("tern_proxy_refused_services", "", Double(refused.count))
    latency.write(into: &text)
  }
}
