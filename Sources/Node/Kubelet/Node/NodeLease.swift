internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import NodeLiveness

/// The node's heartbeat (KEP-589): its Lease, renewed four times in its configured duration.
///
/// A renewal is a patch without a precondition, so it needs no read, and one that hangs on a dead API server
/// does not hold up the next.
struct NodeLease: Sendable {
  private static let namespace = "kube-node-lease"
  private static let maxInFlight = 8

  private let seconds: Int
  /// Where in the interval the renewals lie, from 0 to 1.
  private let phase: Double
  private var dueTime: Duration?
  private var inFlight = 0
  private var isUrgent = false
  private var isMissing = false
  private var isFailing = false
  /// The successes after which the Lease surely names the present Node as its owner. Later patches leave that out.
  private var successesUntilOwned = 1

  init(duration: Duration, phase: Double) {
    seconds = max(Int(duration.components.seconds), 1)
    self.phase = phase
  }

  private var interval: Duration {
    isUrgent ? min(LivenessTimes.urgentRenewal, .seconds(seconds) / 4) : .seconds(seconds) / 4
  }

  /// `isNew` says that the node has just been created, so that it is unlikely to have a Lease.
  mutating func start(isNew: Bool, at uptime: Duration, _ effects: inout KubeletEffects) {
    isMissing = isNew
    successesUntilOwned = inFlight + 1
    effects.readyTasks.append(.lease)
    schedule(at: uptime + interval * (1 - phase), &effects)
  }

  mutating func stop() { dueTime = nil }

  /// While its neighbors call the node silent, only quick renewals keep it from being taken for lost.
  mutating func setUrgent(_ isUrgent: Bool, at uptime: Duration, _ effects: inout KubeletEffects) {
    guard !exchange(&self.isUrgent, with: isUrgent), isUrgent, dueTime != nil else { return }
    effects.readyTasks.append(.lease)
    schedule(at: uptime + interval, &effects)
  }

  mutating func wake(at time: ComponentTime, _ effects: inout KubeletEffects) {
    guard let dueTime, dueTime <= time.uptime else { return }
    effects.readyTasks.append(.lease)
    schedule(at: time.renewalTime(after: interval), &effects)
  }

  mutating func takeRequest(for node: Node, at time: ComponentTime) -> APIRequest? {
    guard inFlight < Self.maxInFlight else { return nil }
    inFlight += 1
    var lease = Lease()
    if successesUntilOwned > 0 {
      lease.metadata.ownerReferences = [
        .with { ($0.apiVersion, $0.kind, $0.name, $0.uid) = ("v1", "Node", node.name, node.uid) }
      ]
    }
    lease.spec = .with {
      ($0.holderIdentity, $0.leaseDurationSeconds, $0.renewTime) = (node.name, seconds, time.now)
    }
    guard isMissing else {
      return .patch(
        Lease.resource, ObjectKey(namespace: Self.namespace, name: node.name), uid: "", .merge, lease.json)
    }
    (lease.metadata.namespace, lease.metadata.name) = (Self.namespace, node.name)
    return .create(lease)
  }

  mutating func receive(_ response: APIResponse, at uptime: Duration, _ effects: inout KubeletEffects) {
    inFlight = max(inFlight - 1, 0)
    guard case .failure(let status) = response else {
      (isMissing, isFailing) = (false, false)
      successesUntilOwned = max(successesUntilOwned - 1, 0)
      return
    }
    successesUntilOwned = inFlight + 1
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

  private mutating func schedule(at uptime: Duration, _ effects: inout KubeletEffects) {
    dueTime = uptime
    effects.timers.append((.lease, uptime))
  }
}
