internal import Keyspace
internal import Raft

/// Decides when this member's lease timers run, and what it may say about a lease. The name is etcd's.
///
/// Only a leader has timers. It loads the stored leases once it has applied an entry of its own term, because then all
/// earlier entries are applied too. From there on it follows each applied change.
///
/// Invariants: the timers run exactly in the state `leading`, which ends with the leadership. A renewal is acknowledged
/// only in the term whose timers it has reset. A lease is reported as not found only once its revocation is applied.
struct Lessor {
  enum Reply: Equatable {
    case now(PeerFrame.LeaseResponse)
    /// The log has less remaining time than the renewal promises. Apply a checkpoint of 0, and then call `cleared`.
    case afterClearing(Renewal)
  }

  struct Renewal: Equatable {
    fileprivate let ttl: Int64
    fileprivate let term: Term
  }

  private enum State: Equatable {
    case following
    case loading(Term)
    case leading(Term)
  }

  private static let revocationsAtOnce = 256

  private var clock: LeaseClock
  /// The leases whose revocation is in the log, each with an index by which that is applied. The clock may not know
  /// them yet, because their grants can be waiting to be applied too.
  private var revocations: [LeaseID: LogIndex] = [:]
  private var state = State.following {
    didSet {
      let isLeading = if case .leading = state { true } else { false }
      precondition(clock.isLeading == isLeading, "lease timers must run exactly while the member leads")
    }
  }

  init(timing: LeaseTiming) {
    clock = LeaseClock(timing: timing)
  }

  /// When `dueWork` may next have something.
  var nextDeadline: MonotonicTime? {
    clock.nextDeadline.map { MonotonicTime(nanoseconds: $0 &* 1_000_000) }
  }

  /// Returns true once in each leadership. The caller must then read the stored leases, and pass them to `loaded`.
  mutating func beginLoading(as status: Status, appliedTerm: Term) -> Bool {
    switch state {
    case .following:
      guard status.role == .leader, appliedTerm == status.term else { return false }
      state = .loading(status.term)
      return true
    case .loading(let term), .leading(let term):
      precondition(status.role == .leader && status.term == term, "lease timers outlasted their leadership")
      return false
    }
  }

  mutating func loaded(_ stored: [StoredLease], term: Term, at now: MonotonicTime, electionTimeout: UInt64) {
    guard state == .loading(term) else { return }
    clock.promote(at: now.millisecondsUp, leases: stored, extension: electionTimeout / 1_000_000)
    state = .leading(term)
  }

  mutating func demote() {
    clock.demote()
    revocations = [:]
    state = .following
  }

  mutating func apply(_ change: LeaseChange, at now: MonotonicTime) {
    clock.apply(change, at: now.millisecondsUp)
  }

  /// A revocation can fail, as for lack of permission. So further ones wait behind a postponed expiry, or a client
  /// could keep another's lease alive by repeating them.
  func admitsRevocation(of id: LeaseID) -> Bool { !clock.isPostponed(id) }

  mutating func recordRevocation(of id: LeaseID, upTo index: LogIndex) { revocations[id] = index }

  /// Returns the leases to revoke and the remaining times to log. The caller must propose them in the same turn, so
  /// that they precede the entries of later renewals.
  ///
  /// It leaves out a lease whose revocation is on its way. A client may have granted that ID again right behind it,
  /// and the new lease would then be revoked, or get the old one's remaining time.
  mutating func dueWork(
    at now: MonotonicTime, appliedIndex: LogIndex
  ) -> (expired: [LeaseID], checkpoints: [LeaseRemaining]) {
    for (id, index) in revocations where index <= appliedIndex { revocations[id] = nil }
    let isBeingRevoked = { [revocations] (id: LeaseID) in revocations[id] != nil }
    return (
      clock.expired(at: now.milliseconds, limit: Self.revocationsAtOnce, isBeingRevoked: isBeingRevoked),
      clock.checkpoints(at: now.milliseconds, isBeingRevoked: isBeingRevoked)
    )
  }

  func timeToLive(of id: LeaseID, at now: MonotonicTime) -> PeerFrame.LeaseResponse {
    guard case .leading = state else { return .notLeader }
    guard let time = clock.remaining(id, at: now.milliseconds) else { return .notFound }
    return .time(remaining: time.remaining, granted: time.granted)
  }

  mutating func renew(_ id: LeaseID, at now: MonotonicTime) -> Reply {
    guard case .leading(let term) = state else { return .now(.notLeader) }
    switch clock.renewed(id, at: now.millisecondsUp) {
    case .renewed(let ttl, clearsCheckpoint: false): return .now(.time(remaining: ttl, granted: ttl))
    case .renewed(let ttl, clearsCheckpoint: true): return .afterClearing(Renewal(ttl: ttl, term: term))
    case .notFound: return .now(.notFound)
    // If the revocation is lost with this leader, the next one starts the timer again. So the response waits until
    // the revocation is applied, as in etcd.
    case .expired, .notLeading: return .now(.notLeader)
    }
  }

  /// A proposal outlives its leader. If the next one has committed it, that leader's timer has started from the short
  /// checkpoint, so it has to renew the lease itself.
  func cleared(_ renewal: Renewal) -> PeerFrame.LeaseResponse {
    state == .leading(renewal.term) ? .time(remaining: renewal.ttl, granted: renewal.ttl) : .notLeader
  }
}

extension MonotonicTime {
  /// A lease's start is rounded up and the time that expires it is rounded down, so that no lease expires
  /// early (LeaseNeverEarly).
  fileprivate var millisecondsUp: UInt64 { (nanoseconds + 999_999) / 1_000_000 }
  fileprivate var milliseconds: UInt64 { nanoseconds / 1_000_000 }
}
