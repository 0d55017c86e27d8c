internal import Keyspace
internal import NIOCore
internal import Raft
internal import StoreAuthorization

/// What all kinds of `ClientRequests` know of the member, and where they leave what is to be done.
struct RequestContext {
  /// A cluster that has just started needs a moment to raise its level.
  static let levelTimeout = TimeAmount.seconds(3)

  var myself: MemberID
  /// The status of Raft's last `statusChanged`.
  var status: Status
  /// The term is 0 until this process has applied an entry.
  var applied: LogPosition
  private(set) var level = FeatureLevel.v1
  private(set) var isDowngrading = false
  private(set) var isAuthEnabled = false
  var outputs: [ClientRequests.Output] = []
  var responses: [ClientResponse] = []
  private var lastID: RequestID

  /// `seed` must be above the request IDs of all earlier processes.
  init(myself: MemberID, term: Term, appliedIndex: LogIndex, system: SystemState, seed: UInt64) {
    self.myself = myself
    status = Status(role: .follower, term: term, leader: nil)
    applied = LogPosition(index: appliedIndex, term: 0)
    lastID = seed
    follow(system)
  }

  mutating func follow(_ system: SystemState) {
    (level, isDowngrading, isAuthEnabled) = (system.level, system.isDowngrading, system.auth.isEnabled)
  }

  /// Returns the first of `count` consecutive IDs. None is 0.
  mutating func newID(count: Int = 1) -> RequestID {
    defer { lastID += RequestID(count) }
    return lastID + 1
  }

  /// The error of a request whose deadline has passed.
  var timeoutError: RequestError { status.leader == nil ? .noLeader : .timedOut }

  /// Returns when a request stops waiting for level `.v2`, and then fails with `levelError`.
  func levelDeadline(within deadline: NIODeadline, at now: NIODeadline) -> NIODeadline {
    min(deadline, now + (isDowngrading ? .zero : Self.levelTimeout))
  }

  var levelError: RequestError { status.leader == nil ? .noLeader : .keyspace(.levelTooLow) }
}

extension Command {
  /// Without authentication the caller is left out, so that the previous release can decode the command.
  func encoded(by caller: Caller, isAuthEnabled: Bool) throws(KeyspaceError) -> [UInt8] {
    try CommandCodec.encode(isAuthEnabled ? .asUser(caller, self) : self)
  }
}

extension Array {
  /// Removes and returns the matching elements. Both they and the others keep their order.
  mutating func take(where matches: (Element) -> Bool) -> [Element] {
    var taken: [Element] = []
    removeAll { element in
      guard matches(element) else { return false }
      taken.append(element)
      return true
    }
    return taken
  }
}
