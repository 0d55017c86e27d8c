internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// The node's heartbeat (KEP-589): its Lease, renewed four times in its configured duration.
///
/// A renewal is a patch without a precondition, so it needs no read, and one that hangs on a dead API server
/// does not hold up the next. While renewals are slow, the Lease states twice the time that they take, so that the
/// node is not taken for dead between two of them.
struct NodeLease: Sendable {
  /// The last renewals of a kubelet that stops.
  private struct Exit {
    var deadline: Duration
    /// Whether a shorter renewal was in flight beside the long one, and so may be applied after it.
    var isContested: Bool
    var retries = 2
  }

  private static let namespace = "kube-node-lease"
  private static let maxInFlight = 8
  /// An API server ends a request after a minute.
  private static let maxWait = Duration.seconds(60)
  /// It stands for the controller's own grace period, which any other duration could shorten.
  private static let upstreamSeconds = 40
  /// From the default on. An operator who has made the Lease shorter wants a stop noticed soon.
  private static let lengthenedSeconds = 10..<upstreamSeconds

  private let seconds: Int
  /// Where in the interval the renewals lie, from 0 to 1.
  private let phase: Double
  private var dueTime: Duration?
  /// Of the requests in flight. A response is taken to be that of the oldest.
  private var sendTimes: [Duration] = []
  /// The time that the last successful renewal took.
  private var latency = Duration.zero
  /// When that renewal runs out, as far as the kubelet can tell.
  private var expiry = Duration.zero
  private var exit: Exit?
  private var isMissing = false
  private var isFailing = false
  /// The successes after which the Lease surely names the present Node as its owner. Later patches leave that out.
  private var successesUntilOwned = 1

  init(duration: Duration, phase: Double) {
    seconds = max(Int(duration.components.seconds), 1)
    self.phase = phase
  }

  private var interval: Duration { .seconds(seconds) / 4 }

  /// `isNew` says that the node has just been created, so that it is unlikely to have a Lease.
  mutating func start(isNew: Bool, at uptime: Duration, _ effects: inout KubeletEffects) {
    isMissing = isNew
    successesUntilOwned = sendTimes.count + 1
    effects.readyTasks.append(.lease)
    schedule(at: uptime + interval * (1 - phase), &effects)
  }

  mutating func stop() { dueTime = nil }

  var isExiting: Bool { exit != nil }

  /// Lengthens the Lease to upstream's, until the next kubelet renews it.
  ///
  /// A restart on a busy machine can take longer than the Lease. The node would then lose its LoadBalancer addresses and
  /// their connections, although its pods run. If the machine is lost meanwhile, its neighbors still notice.
  mutating func beginExit(at uptime: Duration, _ effects: inout KubeletEffects) {
    guard dueTime != nil, Self.lengthenedSeconds.contains(seconds) else { return }
    stop()
    // The wait grows with the API's latency. Once the Lease has run out there is little left to save.
    exit = Exit(deadline: max(expiry, uptime + interval), isContested: !sendTimes.isEmpty)
    effects.readyTasks.append(.lease)
  }

  func delaysExit(at uptime: Duration) -> Bool { !sendTimes.isEmpty && uptime < exit?.deadline ?? uptime }

  mutating func wake(at time: ComponentTime, _ effects: inout KubeletEffects) {
    guard let dueTime, dueTime <= time.uptime else { return }
    effects.readyTasks.append(.lease)
    schedule(at: time.renewalTime(after: interval), &effects)
  }

  mutating func takeRequest(for node: Node, at time: ComponentTime) -> APIRequest? {
    guard sendTimes.count < Self.maxInFlight else { return nil }
    sendTimes.append(time.uptime)
    let wait = min(max(latency, time.uptime - sendTimes[0]), Self.maxWait)
    let least = isExiting ? Self.upstreamSeconds : seconds
    let stated = seconds == Self.upstreamSeconds ? seconds : max(least, Int((wait * 2).components.seconds))
    var lease = Lease()
    if successesUntilOwned > 0 {
      lease.metadata.ownerReferences = [
        .with { ($0.apiVersion, $0.kind, $0.name, $0.uid) = ("v1", "Node", node.name, node.uid) }
      ]
    }
    lease.spec = .with {
      ($0.holderIdentity, $0.leaseDurationSeconds, $0.renewTime) = (node.name, stated, time.now)
    }
    guard isMissing else {
      return .patch(
        Lease.resource, ObjectKey(namespace: Self.namespace, name: node.name), uid: "", .merge, lease.json)
    }
    (lease.metadata.namespace, lease.metadata.name) = (Self.namespace, node.name)
    return .create(lease)
  }

  mutating func receive(_ response: APIResponse, at uptime: Duration, _ effects: inout KubeletEffects) {
    let sentAt = sendTimes.isEmpty ? uptime : sendTimes.removeFirst()
    if isExiting { return continueExit(after: response, at: uptime, sentAt: sentAt, &effects) }
    guard case .failure(let status) = response else {
      (isMissing, isFailing, latency) = (false, false, uptime - sentAt)
      expiry = uptime + max(.seconds(seconds), latency * 2)
      successesUntilOwned = max(successesUntilOwned - 1, 0)
      return
    }
    successesUntilOwned = sendTimes.count + 1
    if isMissing ? status.code == 409 : status.code == 404 {
      isMissing.toggle()
      return effects.readyTasks.append(.lease)
    }
    // Two renewals have crossed, and one of them has succeeded.
    if status.code == 409 { return }
    if !isFailing {
      effects.logs.append((.warning, "cannot renew the Lease, and keeps trying: \(status.message)"))
    }
    isFailing = true
    // There is no growing back-off: after an outage the node has only one Lease duration to show itself.
    let retryTime = uptime + interval / 4
    if let dueTime, retryTime < dueTime { schedule(at: retryTime, &effects) }
  }

  private mutating func continueExit(
    after response: APIResponse, at uptime: Duration, sentAt: Duration, _ effects: inout KubeletEffects
  ) {
    guard sendTimes.isEmpty, var state = exit else { return }
    switch response {
    case .success:
      guard state.isContested else { return }
      state.deadline = max(state.deadline, uptime + (uptime - sentAt) * 2)
    case .failure(let status):
      guard state.retries > 0 else {
        return effects.logs.append((.info, "cannot lengthen the Lease for a restart: \(status.message)"))
      }
      state.retries -= 1
    }
    state.isContested = false
    exit = state
    effects.readyTasks.append(.lease)
  }

  private mutating func schedule(at uptime: Duration, _ effects: inout KubeletEffects) {
    dueTime = uptime
    effects.timers.append((.lease, uptime))
  }
}
