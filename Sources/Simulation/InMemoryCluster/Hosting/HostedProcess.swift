internal import Bytes
internal import Catalog
package import ControllerRuntime
internal import KubeAccess
internal import KubeObject
package import KubeSchema
internal import LeaseFencing

/// One process of an in-memory cluster: a component, its watches and its requests in flight. It does what
/// `ComponentHost` does in production, except that whoever runs the cluster decides who leads.
package final class HostedProcess {
  private static let bookmarkInterval = Duration.seconds(60)
  /// How long a client waits before it gives up on a response.
  private static let timeout = Duration.seconds(1)

  package let name: String
  package var network = NetworkConditions()
  /// Nil while the process is down.
  package private(set) var component: (any Component)?
  /// Whether the process believes that it leads.
  package private(set) var isLeader = false
  package private(set) var isPaused = false
  /// How often the process has started. Responses to an earlier life are dropped.
  package private(set) var life = 0
  /// How often the process has become the leader.
  package private(set) var term = 0

  unowned let cluster: InMemoryCluster
  let identity: Identity
  private let makeComponent: () -> any Component
  private var random: SplitMix64
  /// In the order of subscribing.
  private var streams: [WatchStream] = []
  private var inbox: [ComponentInput] = []
  private var isRunScheduled = false
  private var timerDue: Duration?
  /// That of the last term, if the process takes part in an election.
  private var fence: LeaseFence?

  init(
    _ name: String, as identity: Identity, in cluster: InMemoryCluster, random: SplitMix64,
    makeComponent: @escaping () -> any Component
  ) {
    self.name = name
    self.identity = identity
    self.cluster = cluster
    self.random = random
    self.makeComponent = makeComponent
  }

  package var isRunning: Bool { component != nil }

  // MARK: Lifecycle

  /// Starts a new component, after killing the one that runs.
  package func restart(leads: Bool = true) {
    kill()
    component = makeComponent()
    receive(.started)
    if leads { becomeLeader() }
    scheduleBookmarks(life: life)
  }

  /// Ends the process at once. Requests that it has sent may still arrive.
  package func kill() {
    life += 1
    component = nil
    (isLeader, isPaused, inbox, timerDue) = (false, false, [], nil)
    for stream in streams { cluster.close(stream) }
    streams = []
  }

  package func becomeLeader() {
    guard isRunning, !isLeader else { return }
    isLeader = true
    term += 1
    receive(.becameLeader)
  }

  /// Takes the Lease of that name and leads. From now on the writes of all earlier terms are refused.
  package func win(election: String) {
    fence = cluster.server.elect(name, in: election)
    becomeLeader()
  }

  package func loseLeadership() {
    guard isLeader else { return }
    isLeader = false
    receive(.lostLeadership)
  }

  /// Stops the process as SIGSTOP does. Its inputs wait for it.
  package func pause() { isPaused = isRunning }

  package func resume() {
    isPaused = false
    scheduleRun()
  }

  /// Delivers `.timer` at once, for a component that has inputs from elsewhere, such as a container runtime.
  package func wake() { receive(.timer) }

  // MARK: Faults of watches

  /// Delays the changes of a resource, or of all, that happen in the coming `period`.
  package func delayWatches(
    of resource: GroupVersionResource? = nil, by delay: Duration, for period: Duration
  ) {
    for stream in streams(of: resource) { stream.lag = (delay, cluster.uptime + period) }
  }

  /// Breaks the connected watches of a resource, or of all. Afterwards they resume, or list again.
  package func breakWatches(of resource: GroupVersionResource? = nil, for period: Duration, relists: Bool) {
    for stream in streams(of: resource) where stream.isConnected {
      stream.disconnect(until: cluster.uptime + period, relists: relists)
    }
  }

  func disconnect(until time: Duration) {
    for stream in streams { stream.disconnect(until: time, relists: false) }
  }

  private func streams(of resource: GroupVersionResource?) -> [WatchStream] {
    streams.filter { resource == nil || $0.subscription.resource == resource }
  }

  // MARK: Inputs

  func receive(_ input: ComponentInput) {
    guard isRunning else { return }
    inbox.append(input)
    scheduleRun()
  }

  func networkDelay() -> Duration {
    guard network.maxDelay > .zero else { return .zero }
    return .microseconds(random.below(Int(network.maxDelay / .microseconds(1)) + 1))
  }

  private func scheduleRun() {
    guard !isRunScheduled else { return }
    isRunScheduled = true
    cluster.timeline.schedule(at: cluster.uptime) { [unowned self] in
      isRunScheduled = false
      run()
    }
  }

  /// Delivers the inputs that wait, and then the timer if it is due.
  private func run() {
    guard isRunning, !isPaused else { return }
    let time = ComponentTime(now: cluster.now, uptime: cluster.uptime)
    for input in exchange(&inbox, with: []) {
      if case .watch(let id, _) = input, !streams.contains(where: { $0.id.rawValue == id.rawValue }) {
        continue
      }
      handle(input, at: time)
    }
    if let deadline = component?.deadline, deadline <= time.uptime { handle(.timer, at: time) }
    guard let deadline = component?.deadline else { return }
    guard deadline > time.uptime else { return scheduleRun() }
    if let timerDue, timerDue > time.uptime, timerDue <= deadline { return }
    timerDue = deadline
    cluster.timeline.schedule(at: deadline) { [unowned self] in if timerDue == deadline { run() } }
  }

  private func scheduleBookmarks(life: Int) {
    cluster.timeline.schedule(at: cluster.uptime + Self.bookmarkInterval) { [unowned self] in
      guard self.life == life else { return }
      for stream in streams { stream.bookmark() }
      scheduleBookmarks(life: life)
    }
  }

  // MARK: Outputs

  private func handle(_ input: ComponentInput, at time: ComponentTime) {
    for output in component?.handle(input, at: time) ?? [] {
      switch output {
      case .subscribe(let id, let subscription): subscribe(id, subscription)
      case .unsubscribe(let id):
        guard let index = streams.firstIndex(where: { $0.id == id }) else { continue }
        cluster.close(streams.remove(at: index))
      case .synchronize(let id): streams.first { $0.id == id }?.synchronize()
      case .send(let id, let request, let account): send(id, request, as: account)
      case .event(let event): cluster.record(event)
      case .log(let level, let message): cluster.log(level, "\(name): \(message)")
      }
    }
  }

  private func subscribe(_ id: SubscriptionID, _ subscription: Subscription) {
    do throws(APIStatus) {
      guard let served = BuiltInResources.catalog.resource(subscription.resource) else { throw .noSuchPath }
      let selection = try Selection(labels: subscription.labelSelector, fields: subscription.fieldSelector)
      let scope = ObjectScope(served, namespace: subscription.namespace)
      for verb in ["list", "watch"] {
        guard
          let denial = cluster.server.denial(
            of: verb, on: scope, fields: selection.fields, to: identity.user())
        else { continue }
        cluster.fail("\(name) was denied a watch: \(denial.message)")
        throw denial
      }
      let stream = WatchStream(id, subscription, served, selection, of: self)
      streams.append(stream)
      cluster.open(stream)
      stream.disconnect(until: max(cluster.uptime + networkDelay(), cluster.availableFrom), relists: true)
    } catch {
      handle(.watch(id, .disconnected(error)), at: ComponentTime(now: cluster.now, uptime: cluster.uptime))
    }
  }

  private func send(_ id: RequestID, _ request: APIRequest, as account: String?) {
    let (life, term, fence) = (life, term, fence)
    cluster.timeline.schedule(at: cluster.uptime + networkDelay()) { [unowned self] in
      let (response, delay) = transmit(request, as: account, term: term, fence: fence)
      cluster.timeline.schedule(at: cluster.uptime + delay) { [unowned self] in
        if self.life == life { receive(.response(id, response)) }
      }
    }
  }

  /// Returns what the client learns of a request, and after how long.
  private func transmit(
    _ request: APIRequest, as account: String?, term: Int, fence: LeaseFence?
  ) -> (APIResponse, Duration) {
    var lost = APIStatus.timeout("no response from the API server")
    lost.isUnknownOutcome = request.isWrite
    if cluster.uptime < cluster.availableFrom {
      return (.failure(.serviceUnavailable("the control plane is down")), Self.timeout)
    }
    if random.chance(network.requestLoss) { return (.failure(lost), Self.timeout) }
    if random.chance(network.refusal) {
      return (.failure(.serviceUnavailable("the server is overloaded")), networkDelay())
    }
    let isLost = random.chance(network.responseLoss)
    let sender = RequestRecord.Sender(process: name, term: term, serviceAccount: account)
    let response = cluster.execute(request, from: sender, as: identity, fence: fence, isResponseLost: isLost)
    return isLost ? (.failure(lost), networkDelay()) : (response, networkDelay())
  }
}
