package import ControllerRuntime
package import Fencing
internal import KubeClient
package import KubeObject
internal import KubeTypes

/// Competes for a Lease by client-go's rules, so that it can stand beside upstream's components.
///
/// Clocks of different machines are never compared. A Lease is taken once it has not changed for the duration that
/// its holder wrote into it. The leader stops earlier, counted from before it sent its last successful renewal.
///
/// Invariant: no two terms have the same fence. So unlike client-go, a holder that has stood by raises
/// `leaseTransitions` before it leads again, which voids its own writes that are still on their way.
package struct LeaderElection: Component {
  package struct Settings: Sendable {
    package var lease: ObjectKey
    /// Unique to this process.
    package var identity: String
    package var leaseDurationSeconds = 2
    /// The leader steps down if it could not renew for this long. Less than the duration.
    package var renewDeadline = Duration.milliseconds(1800)
    package var retryPeriod = Duration.milliseconds(500)
    /// Written to the Lease while this process holds it.
    package var annotations: [String: String] = [:]

    package init(lease: ObjectKey, identity: String) {
      self.lease = lease
      self.identity = identity
    }
  }

  private enum Knowledge: Sendable {
    /// The Lease must be read before it is written.
    case unknown
    case absent
    case present(Lease)
  }

  /// Servers come back, and a conflict is resolved, much faster than a retry period.
  private static let failurePause = Duration.milliseconds(100)

  private let settings: Settings
  private var knowledge = Knowledge.unknown
  /// The spec as last seen, to notice that it has changed.
  private var seenSpec: LeaseSpec?
  /// When another holder's Lease expires.
  private var freeAt = Duration.zero
  private var nextAttemptAt = Duration.zero
  /// The last few claims, by which one is recognised in the Lease even if its response was lost.
  private var claims: [(renewTime: String, sentAt: Duration)] = []
  private var request: (id: RequestID, isRead: Bool)?
  private var lastRequestID = 0
  private var isResigning = false
  private var isFailing = false

  /// The uptime until which this process leads, or nil if it does not.
  package private(set) var leadsUntil: Duration?
  /// Counts the times that leadership began.
  package private(set) var term = 0
  /// What the Lease says in that term.
  package private(set) var fence: LeaseFence?

  package init(_ settings: Settings) { self.settings = settings }

  /// After `resign`: whether the Lease is known not to be this process's.
  package var hasResigned: Bool {
    if case .unknown = knowledge { false } else { isResigning && request == nil && !isHolder }
  }

  /// Stops leading, and releases the Lease so that a standby need not wait for it to expire.
  package mutating func resign() { (isResigning, leadsUntil, nextAttemptAt) = (true, nil, .zero) }

  package var deadline: Duration? {
    guard request == nil, !hasResigned else { return leadsUntil }
    var next = nextAttemptAt
    if case .unknown = knowledge {} else if !isHolder { next = max(next, freeAt) }
    return min(next, leadsUntil ?? next)
  }

  package mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput] {
    var outputs: [ComponentOutput] = []
    if let until = leadsUntil, until <= time.uptime {
      leadsUntil = nil
      outputs.append(.log(.warning, "could not renew the Lease \(settings.lease) in time; standing by"))
    }
    switch input {
    case .started:
      let selection = Subscription(
        Lease.resource, namespace: settings.lease.namespace,
        fieldSelector: "metadata.name=\(settings.lease.name)")
      outputs.append(.subscribe(SubscriptionID(1), selection))
    case .watch(_, .put(let object)): outputs += observe(Lease(object), at: time.uptime)
    case .watch(_, .replace(let objects, _)):
      for object in objects { outputs += observe(Lease(object), at: time.uptime) }
    case .watch(_, .remove): knowledge = .unknown
    case .response(let id, let response) where id == request?.id:
      outputs += receive(response, at: time.uptime)
    default: break
    }
    if request == nil, let deadline, deadline <= time.uptime, let next = nextRequest(at: time) {
      lastRequestID += 1
      request = (RequestID(lastRequestID), isRead: !next.isWrite)
      outputs.append(.send(RequestID(lastRequestID), next))
    }
    return outputs
  }

  private var isHolder: Bool {
    if case .present(let lease) = knowledge { lease.spec.holderIdentity == settings.identity } else { false }
  }

  private func isOver(_ other: LeaseFence) -> Bool { leadsUntil == nil && other == fence }

  private mutating func nextRequest(at time: ComponentTime) -> APIRequest? {
    switch knowledge {
    case .unknown:
      return .get(Lease.resource, settings.lease)
    case .absent:
      let lease = Lease.with {
        ($0.metadata.namespace, $0.metadata.name) = (settings.lease.namespace, settings.lease.name)
      }
      return .create(claim(lease, at: time))
    case .present(var lease):
      guard isResigning else { return .update(claim(lease, at: time)) }
      lease.spec.holderIdentity = ""
      lease.spec.leaseDurationSeconds = 1
      return .update(lease)
    }
  }

  private mutating func claim(_ lease: Lease, at time: ComponentTime) -> Lease {
    var lease = lease
    if !isHolder || isOver(LeaseFence(of: lease.json)) {
      lease.spec.acquireTime = time.now
      let transitions = Int32(truncatingIfNeeded: lease.spec.leaseTransitions ?? 0)
      lease.spec.leaseTransitions = lease.resourceVersion.isEmpty ? 0 : Int(max(transitions &+ 1, 0))
    }
    lease.spec.holderIdentity = settings.identity
    lease.spec.leaseDurationSeconds = settings.leaseDurationSeconds
    lease.spec.renewTime = time.now
    for (key, value) in settings.annotations.sorted(by: <) { lease.metadata.annotations[key] = value }
    claims = claims.suffix(7) + [(time.now.microText, time.uptime)]
    nextAttemptAt = time.uptime + settings.retryPeriod
    return lease
  }

  private mutating func receive(_ response: APIResponse, at now: Duration) -> [ComponentOutput] {
    let isRead = request.take()?.isRead ?? false
    switch response {
    case .success(let body):
      isFailing = false
      return observe(Lease(body), at: now)
    case .failure(let status) where isRead && status.isNotFound:
      knowledge = .absent
      return []
    case .failure(let status):
      let isRace = status.isConflict || status.isAlreadyExists
      if isRace || status.isNotFound { knowledge = .unknown }
      let isRefusal = (400..<500).contains(status.code)
      nextAttemptAt = now + (isRace ? .zero : isRefusal ? settings.retryPeriod : Self.failurePause)
      guard !isRace, !isFailing else { return [] }
      isFailing = true
      return [
        .log(.warning, "cannot \(isRead ? "read" : "write") the Lease \(settings.lease): \(status.message)")
      ]
    }
  }

  private mutating func observe(_ lease: Lease, at now: Duration) -> [ComponentOutput] {
    // The watch and the responses overtake each other.
    if case .present(let known) = knowledge, let old = UInt64(known.resourceVersion),
      let new = UInt64(lease.resourceVersion), new <= old
    {
      return []
    }
    knowledge = .present(lease)
    let (spec, before) = (lease.spec, seenSpec)
    seenSpec = spec
    let holder = spec.holderIdentity ?? ""
    if isHolder { return confirm(lease, at: now) }
    let wasLeading = leadsUntil.take() != nil
    if spec != before {
      freeAt = holder.isEmpty ? now : now + .seconds(max(spec.leaseDurationSeconds ?? 0, 0))
    }
    guard !holder.isEmpty, holder != before?.holderIdentity else { return [] }
    return [
      .log(wasLeading ? .warning : .info, "the Lease \(settings.lease) is held by \(holder); standing by")
    ]
  }

  private mutating func confirm(_ lease: Lease, at now: Duration) -> [ComponentOutput] {
    let renewTime = lease.spec.renewTime?.microText
    guard !isResigning, let claim = claims.first(where: { $0.renewTime == renewTime }),
      claim.sentAt + settings.renewDeadline > now
    else { return [] }
    let stored = LeaseFence(of: lease.json)
    if isOver(stored) {
      // The renewal came too late for its term, and the next claim begins another.
      nextAttemptAt = now
      return []
    }
    let until = claim.sentAt + settings.renewDeadline
    leadsUntil = max(until, leadsUntil ?? until)
    guard stored != fence else { return [] }
    term += 1
    fence = stored
    return [.log(.info, "acquired the Lease \(settings.lease) as \(settings.identity)")]
  }
}
