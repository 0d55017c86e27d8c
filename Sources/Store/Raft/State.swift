/// A member's role (§5.1), with the state that exists only in that role.
enum State: Hashable, Sendable {
  case follower(Follower)
  case preCandidate(PreCandidate)
  case candidate(Candidate)
  case leader(Leader)
}

struct Follower: Hashable, Sendable {
  enum Contact: Hashable, Sendable {
    case none
    /// The leader was last heard `at` this time. At `wakesAt`, `excuseLateness` checks whether this member
    /// was paused.
    case heard(MemberID, at: MonotonicTime, wakesAt: MonotonicTime)
    /// The connection to this leader has closed, so it is probably dead.
    case suspected(MemberID)
  }

  var contact: Contact
  /// When to campaign.
  var deadline: MonotonicTime
  /// The last index at which the log is known to match that of the current term's leader.
  var agreed: LogIndex
  /// The durable index that was last reported to the leader, or nil until an append is accepted in this term.
  var reported: LogIndex?
  var reads = ForwardedReads()
  /// The last pre-vote that was rejected because the leader seemed alive. It is reconsidered if the leader's
  /// connection closes soon after, because the candidate may just have noticed the failure first.
  var declined: DeclinedPreVote?
  /// Set while only a part of an append has arrived.
  var partialAppend: PartialAppend?
  /// The grace period of a `PartialAppend`, in nanoseconds.
  var grace = Peak(halfLife: 1_000_000_000)

  /// When a tick is due.
  var wakesAt: MonotonicTime {
    if case .heard(_, _, let wakesAt) = contact { min(wakesAt, deadline) } else { deadline }
  }

  var leader: MemberID? {
    switch contact {
    case .heard(let leader, _, _): leader
    case .none, .suspected: nil
    }
  }
}

extension Follower {
  mutating func hear(_ contact: Contact, at now: MonotonicTime, until deadline: MonotonicTime) {
    // A frame does not outlast its connection.
    if leader == nil { partialAppend = nil }
    self.contact = contact
    self.deadline = deadline.advanced(by: partialAppend?.graceEnd.since(now) ?? 0)
    declined = nil
  }
}

struct DeclinedPreVote: Hashable, Sendable {
  var candidate: MemberID
  var request: VoteRequest
  var term: Term
  var at: MonotonicTime
}

struct PreCandidate: Hashable, Sendable {
  /// This member's election in the current term, which has timed out. Late votes can still win it.
  var election: Candidate?
  var votes = Votes()
  var since: MonotonicTime
  var deadline: MonotonicTime
}

struct Candidate: Hashable, Sendable {
  var votes = Votes()
  var since: MonotonicTime
  var deadline: MonotonicTime
  var isTransfer: Bool
  /// Whether the vote requests have been sent. They wait until the candidate's log is durable.
  var hasAsked = false
}

struct Votes: Hashable, Sendable {
  private(set) var granted: [MemberID] = []
  private(set) var refused: [MemberID] = []

  /// Records a response. A grant is final, but a refusal may be followed by a grant.
  mutating func record(_ member: MemberID, granted isGranted: Bool) {
    if isGranted {
      refused.removeAll { $0 == member }
      if !granted.contains(member) { granted.append(member) }
    } else if !granted.contains(member), !refused.contains(member) {
      refused.append(member)
    }
  }

  func hasWon(in membership: Membership) -> Bool {
    membership.hasQuorum { granted.contains($0) }
  }

  func hasLost(in membership: Membership) -> Bool {
    !membership.hasQuorum { !refused.contains($0) }
  }
}

struct Leader: Hashable, Sendable {
  /// The index of the first entry of the leader's own term. Committing it commits all earlier entries.
  let termStart: LogIndex
  /// The other members, sorted by ID.
  var peers: [Peer]
  var heartbeatDeadline: MonotonicTime
  /// By how much that deadline was put off because the leader was idle.
  var heartbeatDelay: UInt64 = 0
  var uncommittedBytes = 0
  var batch = Batch()
  var reads = ReadRounds()
  var transfer: Transfer?
  var followerDelay = FollowerDelay()

  func position(of id: MemberID) -> Int? {
    peers.firstIndex { $0.id == id }
  }
}

struct Transfer: Hashable, Sendable {
  let target: MemberID
  let deadline: MonotonicTime
  var hasAsked = false
}

extension State {
  /// Returns the peer's position in the leader's `peers`, or nil in other roles. It keeps no reference to the
  /// array, so the caller can change a peer without copying it.
  func position(of peer: MemberID) -> Int? {
    if case .leader(let leader) = self { leader.position(of: peer) } else { nil }
  }

  /// The leader's state, which can be changed in place. In other roles it is nil and must not be set.
  var leader: Leader? {
    get {
      if case .leader(let leader) = self { leader } else { nil }
    }
    _modify {
      var taken: Leader?
      // Drop the enum's reference to the state, or each change would copy the array of peers.
      switch consume self {
      case .leader(let leader):
        taken = leader
        self = .candidate(.placeholder)
      case let other: self = other
      }
      defer { if let leader = taken.take() { self = .leader(leader) } }
      yield &taken
    }
  }

  var follower: Follower? {
    get {
      if case .follower(let follower) = self { follower } else { nil }
    }
    _modify {
      var taken: Follower?
      switch consume self {
      case .follower(let follower):
        taken = follower
        self = .candidate(.placeholder)
      case let other: self = other
      }
      defer { if let follower = taken.take() { self = .follower(follower) } }
      yield &taken
    }
  }
}

extension Candidate {
  /// A cheap value that occupies `State` while the real payload is moved out to be changed in place.
  static let placeholder = Candidate(
    since: .distantFuture, deadline: .distantFuture, isTransfer: false)
}
