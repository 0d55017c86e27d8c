package import ControllerRuntime
internal import KubeClient
package import KubeObject
internal import KubeTypes
package import LeaseFencing

/// Competes for a Lease by client-go's rules, so that it can stand beside upstream's components.
///
/// Clocks of different machines are never compared. A Lease is taken once it has not changed for the duration that
/// its holder wrote into it. The leader stops earlier, counted from before it sent its last successful renewal.
///
/// Unlike in client-go, a late renewal does not end the term. The leader is suspended: it sends nothing but
/// renewals. Each is conditional on the resource version, so one that succeeds proves that nobody has led meanwhile.
/// Suppose that writes suddenly take 3 s. The leader renews at 0.5 s and is suspended at 1.8 s, and a standby claims
/// the Lease at 2 s. The renewal is stored at 3.5 s, so that claim conflicts. The next renewal states a duration that
/// covers such writes (`RenewalTiming`), and the leader resumes when it is confirmed.
///
/// A request without a response is repeated, but never cancelled. Of the claims on one version, at most one succeeds.
///
/// Invariant: no two terms have the same fence. So unlike client-go, a holder that has stood by raises
/// `leaseTransitions` before it leads again, which voids its own writes that are still on their way.
package struct LeaderElection: Component {
  package struct Settings: Sendable {
    package var lease: ObjectKey
    /// Unique to this process.
    package var identity: String
    package var leaseDurationSeconds = 2
    /// The leader is suspended if it could not renew for this long. Less than the duration.
    package var renewDeadline = Duration.milliseconds(1800)
    package var retryPeriod = Duration.milliseconds(500)
    /// Written to the Lease while this process holds it.
    package var annotations: [String: String] = [:]
    /// Takes the Lease before it expires if its holder's node is silent. The holder may then still believe that it leads,
    /// so only the fence keeps its writes out, which kube-apiserver ignores.
    package var replacesSilentHolder = false
    /// The name of the Lease by which earlier releases elect, in the same namespace. See `Candidacy`.
    package var formerLease: String?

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

  private struct Claim: Sendable {
    var renewTime: String
    var sent: ComponentTime
    /// If this claim is stored, the Lease does not expire before this uptime.
    var validUntil: Duration
  }

  private enum Attempt: Sendable {
    case read, write
    /// The Lease has been seen since it was sent, so its response may be out of date.
    case superseded
  }

  private static let maxUnanswered = 8
  /// Including the superseded, which can hang for a minute while their repeats succeed.
  private static let maxAttempts = 64
  private static let maxClaims = 32
  /// A failure after so long a suspension ends the term, which discards what was decided during the outage.
  private static let maxSuspension = Duration.seconds(10)
  /// Servers come back, and a conflict is resolved, much faster than a retry period.
  private static let failurePause = Duration.milliseconds(100)

  private let settings: Settings
  /// Whether it competes only for a Lease that exists and that no other software has held since Tern did.
  private let yieldsToOtherSoftware: Bool
  private var timing: RenewalTiming
  private var knowledge = Knowledge.unknown
  private var seenVersion: UInt64?
  /// The spec as last seen, to notice that it has changed.
  private var seenSpec: LeaseSpec?
  /// When another holder's Lease expires.
  private var freeAt = Duration.zero
  private var silent = SilentInstances()
  /// A leader that was replaced waits, or two whose watches disagree on who is silent would fight without a pause.
  private var mayReplaceAt = Duration.zero
  private var nextAttemptAt = Duration.zero
  /// The last few claims, by which one is recognised in the Lease even if its response was lost.
  private var claims: [Claim] = []
  private var attempts: [RequestID: Attempt] = [:]
  private var isSuspended = false
  private var lastRequestID = 0
  private(set) var isResigning = false
  private var isFailing = false

  /// The uptime until which this process may work. It is past during a suspension, and nil outside a term.
  package private(set) var leadsUntil: Duration?
  /// Counts the times that leadership began.
  package private(set) var term = 0
  /// What the Lease says in that term.
  package private(set) var fence: LeaseFence?

  /// With `yieldsToOtherSoftware`: whether the Lease was last seen absent, or in the use of other software.
  private(set) var hasYielded = false

  package init(_ settings: Settings, yieldsToOtherSoftware: Bool = false) {
    self.settings = settings
    self.yieldsToOtherSoftware = yieldsToOtherSoftware
    timing = RenewalTiming(settings)
  }

  /// After `resign`: whether the Lease is known not to be this process's.
  package var hasResigned: Bool { isResigning && isKnown && unansweredCount == 0 && !isHolder }

  /// Stops leading, and releases the Lease so that a standby need not wait for it to expire.
  package mutating func resign() { (isResigning, leadsUntil, nextAttemptAt) = (true, nil, .zero) }

  /// Competes again after `resign`. A release may still be on its way, so only a new claim can begin a term.
  mutating func rejoin() { (isResigning, claims, nextAttemptAt) = (false, [], .zero) }

  package var deadline: Duration? { [requestTime, isSuspended ? nil : leadsUntil].compactMap(\.self).min() }

  private var requestTime: Duration? {
    guard unansweredCount < Self.maxUnanswered, attempts.count < Self.maxAttempts else { return nil }
    guard isKnown, !isHolder else { return nextAttemptAt }
    guard !isResigning, !hasYielded else { return nil }
    let wouldDoBetter = silent.contains(seenSpec?.holderIdentity) && !silent.contains(settings.identity)
    return max(nextAttemptAt, wouldDoBetter ? min(mayReplaceAt, freeAt) : freeAt)
  }

  package mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput] {
    var outputs: [ComponentOutput] = []
    if let until = leadsUntil, until <= time.uptime, !exchange(&isSuspended, with: true) {
      outputs.append(.log(.warning, "the renewal of the Lease \(settings.lease) is late; work waits for it"))
    }
    switch input {
    case .started:
      let selection = Subscription(
        Lease.resource, namespace: settings.lease.namespace,
        fieldSelector: "metadata.name=\(settings.lease.name)")
      outputs.append(.subscribe(SubscriptionID(1), selection))
      if settings.replacesSilentHolder {
        outputs.append(.subscribe(SilentInstances.id, SilentInstances.subscription))
      }
    case .watch(SilentInstances.id, let update): silent.apply(update)
    case .watch(_, .put(let object)): outputs += observeIfNewer(Lease(object), at: time.uptime)
    case .watch(_, .replace(let objects, _)):
      for object in objects { outputs += observeIfNewer(Lease(object), at: time.uptime) }
    case .watch(_, .remove):
      knowledge = .unknown
      // The deleted Lease would fence out every write until it is read again.
      if yieldsToOtherSoftware { nextAttemptAt = time.uptime }
    case .response(let id, let response): outputs += receive(response, to: id, at: time.uptime)
    default: break
    }
    if let requestTime, requestTime <= time.uptime {
      let next = nextRequest(at: time)
      lastRequestID += 1
      attempts[RequestID(lastRequestID)] = next.isWrite ? .write : .read
      nextAttemptAt = time.uptime + timing.repeatDelay(unanswered: unansweredCount)
      outputs.append(.send(RequestID(lastRequestID), next))
    }
    return outputs
  }

  private var unansweredCount: Int { attempts.values.count { $0 != .superseded } }

  var isKnown: Bool { if case .unknown = knowledge { false } else { true } }

  private var isHolder: Bool {
    if case .present(let lease) = knowledge { lease.spec.holderIdentity == settings.identity } else { false }
  }

  private func isOver(_ other: LeaseFence) -> Bool { leadsUntil == nil && other == fence }

  private mutating func nextRequest(at time: ComponentTime) -> APIRequest {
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
    lease.spec.leaseDurationSeconds = settings.leaseDurationSeconds + timing.extraSeconds
    lease.spec.renewTime = time.now
    for (key, value) in settings.annotations.sorted(by: <) { lease.metadata.annotations[key] = value }
    let until = time.uptime + settings.renewDeadline + .seconds(timing.extraSeconds)
    claims = claims.suffix(Self.maxClaims - 1)
    claims.append(Claim(renewTime: time.now.microText, sent: time, validUntil: until))
    // A claim that shortens the Lease binds from now on, because it may be stored without our knowledge.
    leadsUntil = leadsUntil.map { min($0, until) }
    return lease
  }

  private mutating func receive(_ response: APIResponse, to id: RequestID, at now: Duration)
    -> [ComponentOutput]
  {
    if case .success = response { isFailing = false }
    guard let attempt = attempts.removeValue(forKey: id), attempt != .superseded else { return [] }
    switch response {
    case .success(let body):
      return observe(Lease(body), at: now)
    case .failure(let status) where attempt == .read && status.isNotFound:
      learn(.absent, at: now)
      if yieldsToOtherSoftware { (hasYielded, leadsUntil) = (true, nil) }
      return []
    case .failure(let status) where status.isConflict || status.isAlreadyExists:
      (knowledge, nextAttemptAt) = (.unknown, now)
      return []
    case .failure(let status):
      if status.isNotFound { knowledge = .unknown }
      let isRefusal = (400..<500).contains(status.code)
      nextAttemptAt = now + (isRefusal ? settings.retryPeriod : Self.failurePause)
      if let until = leadsUntil, now >= until + Self.maxSuspension {
        leadsUntil = nil
        return [.log(.warning, "could not renew the Lease \(settings.lease) in time; standing by")]
      }
      guard !exchange(&isFailing, with: true) else { return [] }
      let verb = attempt == .read ? "read" : "write"
      return [.log(.warning, "cannot \(verb) the Lease \(settings.lease): \(status.message)")]
    }
  }

  private mutating func learn(_ new: Knowledge, at now: Duration) {
    (knowledge, nextAttemptAt) = (new, now)
    attempts = attempts.mapValues { _ in .superseded }
  }

  /// The watch may lag behind the responses.
  private mutating func observeIfNewer(_ lease: Lease, at now: Duration) -> [ComponentOutput] {
    if let seenVersion, let version = UInt64(lease.resourceVersion), version <= seenVersion { return [] }
    return observe(lease, at: now)
  }

  private mutating func observe(_ lease: Lease, at now: Duration) -> [ComponentOutput] {
    learn(.present(lease), at: now)
    seenVersion = UInt64(lease.resourceVersion)
    let (spec, before) = (lease.spec, seenSpec)
    seenSpec = spec
    let holder = spec.holderIdentity ?? ""
    if yieldsToOtherSoftware {
      // client-go sets both times when it releases a Lease. Tern leaves them.
      let wasOthers = before == nil ? spec.acquireTime == spec.renewTime : hasYielded
      hasYielded = holder.isEmpty ? wasOthers : !Candidacy.isTerns(holder)
    }
    if isHolder { return confirm(lease, isNew: spec != before, at: now) }
    timing = RenewalTiming(settings)
    let wasLeading = leadsUntil.take() != nil
    if wasLeading { mayReplaceAt = now + .seconds(settings.leaseDurationSeconds) }
    if spec != before {
      freeAt = holder.isEmpty ? now : now + .seconds(max(spec.leaseDurationSeconds ?? 0, 0))
    }
    guard !holder.isEmpty, holder != before?.holderIdentity, !hasYielded else { return [] }
    return [
      .log(wasLeading ? .warning : .info, "the Lease \(settings.lease) is held by \(holder); standing by")
    ]
  }

  private mutating func confirm(_ lease: Lease, isNew: Bool, at now: Duration) -> [ComponentOutput] {
    guard !isResigning else { return [] }
    let stored = LeaseFence(of: lease.json)
    if stored != fence { leadsUntil = nil }
    guard let index = claims.firstIndex(where: { $0.renewTime == lease.spec.renewTime?.microText }) else {
      nextAttemptAt = now + Self.failurePause
      return []
    }
    let claim = claims[index]
    claims.removeFirst(index)
    if isNew { timing.record(latency: now - claim.sent.uptime) }
    // Any later claim may yet replace this one.
    let until = claims.reduce(claim.validUntil) { min($0, $1.validUntil) }
    // Otherwise the next claim is due at once, with a longer duration or for another term.
    guard until > now, !isOver(stored) else { return [] }
    let interval = timing.interval(within: until - claim.sent.uptime)
    // Slow writes need the whole pause.
    nextAttemptAt =
      interval > settings.retryPeriod ? claim.sent.uptime + interval : claim.sent.renewalTime(after: interval)
    leadsUntil = until
    let wasSuspended = exchange(&isSuspended, with: false)
    guard stored != fence else {
      return wasSuspended ? [.log(.info, "renewed the Lease \(settings.lease); work resumes")] : []
    }
    term += 1
    fence = stored
    return [.log(.info, "acquired the Lease \(settings.lease) as \(settings.identity)")]
  }
}
