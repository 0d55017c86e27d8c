package import Keyspace
package import MemberHealth
package import MemberTable
package import NIOCore
package import Raft
package import StoreAuthorization

/// What the etcd services see of the member that they run in. Calls may come from any thread; a completion
/// always runs on the event loop that was given.
package protocol ServingMember: AnyObject, Sendable {
  var identity: MemberIdentity { get }
  var keyspace: Keyspace { get }
  /// A copy of what the consensus loop last published; never blocks on it.
  var status: MemberStatus { get }
  /// Equals `status.raft`, and is cheap enough for every call.
  var raftStatus: Status { get }
  var changeCounts: ChangeCounts { get }
  /// Whether the keyspace has everything that was committed before this member started. Until then its contents must
  /// not be served. It becomes true by itself, at the latest when a `confirmRead` succeeds, and stays so.
  var hasCaughtUp: Bool { get }
  /// Why the member has withdrawn from its clients, or nil if it has not. It is cheap enough for every call.
  var withdrawal: Readiness? { get }
  /// To be called every `ReadinessMonitor.period` from a clients' loop, so that a member whose consensus loop hangs
  /// does not go on calling itself ready.
  func checkForHang()

  /// Replicates and applies `command`, here or through the leader, and completes once it is applied on this
  /// member. A change of leader on the way is ridden out: the command is proposed again when, and only when,
  /// its first try is known to be void. The bytes are those of `CommandCodec`.
  func propose(
    encoded command: [UInt8], timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<CommandOutcome, RequestError>) -> Void)

  /// Completes as soon as a read of this member's keyspace is linearizable with respect to this call.
  func confirmRead(
    timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<Void, RequestError>) -> Void)

  /// Renews a lease on the leader and gives its TTL in seconds; `.keyspace(.leaseNotFound)` when it is gone.
  func renewLease(
    _ id: LeaseID, timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<Int64, RequestError>) -> Void)

  /// A lease's remaining and granted seconds as the leader sees them.
  func leaseTimeToLive(
    _ id: LeaseID, timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<LeaseTime, RequestError>) -> Void)

  func transferLeadership(
    to target: MemberID, timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<Void, RequestError>) -> Void)

  /// Calls `body` on `eventLoop` with every batch of applied changes, in order and without gaps, from
  /// `startRevision` (returned: the last revision that is NOT part of the feed) on. For the watch shards: one a
  /// loop, for the life of the member.
  func followChanges(
    on eventLoop: any EventLoop, body: @escaping @Sendable (AppliedChanges) -> Void
  ) -> EventLoopFuture<Int64>

  /// Tells the member that `eventLoop` has no watches, so that it need not be woken for changes.
  func pauseChanges(on eventLoop: any EventLoop)

  /// Ends the pause, and returns a batch without changes at the position after which the feed continues, or nil if it
  /// has left nothing out. Batches from before the pause may still arrive.
  func resumeChanges(on eventLoop: any EventLoop) -> AppliedChanges?

  /// So many more (or, negative, fewer) watches want the versions before the events that they get. Events
  /// applied while there are none come without, and so may a few after the first one.
  func changePreviousWanted(by count: Int)

  /// Asks for a checkpoint without waiting for one to be due.
  func checkpointNow()

  /// Changes the members, and completes once the change is in force. A refusal is `.keyspace(.members(_))`.
  func changeMembers(
    _ change: MemberChange, by caller: Caller, timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<MemberChangeOutcome, RequestError>) -> Void)

  var peerTraffic: PeerTraffic? { get }

  /// Returns the part of the diagnostics that concerns consensus. It fails only when the member is stopping.
  func diagnostics(on eventLoop: any EventLoop) -> EventLoopFuture<MemberDiagnostics>
}

extension ServingMember {
  package func propose(
    _ command: Command, timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<CommandOutcome, RequestError>) -> Void
  ) {
    do {
      propose(
        encoded: try CommandCodec.encode(command), timeout: timeout, on: eventLoop, completion: completion)
    } catch {
      eventLoop.execute { completion(.failure(.keyspace(error))) }
    }
  }
}

/// The defaults are those of a member that has no peers and never gets any.
extension ServingMember {
  package func changeMembers(
    _ change: MemberChange, by caller: Caller, timeout: TimeAmount, on eventLoop: any EventLoop,
    completion: @escaping @Sendable (Result<MemberChangeOutcome, RequestError>) -> Void
  ) {
    eventLoop.execute { completion(.failure(.keyspace(.levelTooLow))) }
  }

  package func diagnostics(on eventLoop: any EventLoop) -> EventLoopFuture<MemberDiagnostics> {
    eventLoop.makeSucceededFuture(MemberDiagnostics())
  }

  package var hasCaughtUp: Bool { true }
  package var withdrawal: Readiness? { nil }
  package func checkForHang() {}
  package var peerTraffic: PeerTraffic? { nil }
  package var raftStatus: Status { status.raft }
  package var changeCounts: ChangeCounts { ChangeCounts() }
  package func pauseChanges(on eventLoop: any EventLoop) {}
  package func resumeChanges(on eventLoop: any EventLoop) -> AppliedChanges? { nil }
}

/// How many keys a member has put and deleted since it started.
package struct ChangeCounts: Hashable, Sendable {
  package var puts: UInt64 = 0
  package var deletes: UInt64 = 0
  /// The puts of keys that did not exist.
  package var creates: UInt64 = 0
  /// The keys and values of all puts.
  package var putBytes: UInt64 = 0
  /// The revision up to which changes are counted.
  package var revision: Int64 = 0
  /// How often a snapshot has skipped revisions, whose changes are not counted.
  package var gaps = 0
}

package struct MemberChangeOutcome: Sendable {
  /// All members after the change.
  package var members: [MemberStatus.Peer]
  /// The new member, if one was added.
  package var added: MemberStatus.Peer?

  package init(members: [MemberStatus.Peer], added: MemberStatus.Peer? = nil) {
    self.members = members
    self.added = added
  }
}

package struct MemberIdentity: Hashable, Sendable {
  package var clusterID: UInt64
  package var memberID: MemberID
  package var name: String

  package init(clusterID: UInt64, memberID: MemberID, name: String) {
    self.clusterID = clusterID
    self.memberID = memberID
    self.name = name
  }
}

/// What one applied batch changed, for watchers: revisions in order, and the bounds that moved with them.
package struct AppliedChanges: Sendable {
  package var changes: [RevisionEvents]
  /// The keyspace's revision after the batch; progress may be announced up to here once `changes` are out.
  package var revision: Int64
  package var compactRevision: Int64
  /// The system state after the batch, or nil if the batch did not change it.
  package var system: SystemState?

  package init(
    changes: [RevisionEvents], revision: Int64, compactRevision: Int64, system: SystemState? = nil
  ) {
    self.system = system
    self.changes = changes
    self.revision = revision
    self.compactRevision = compactRevision
  }
}

package struct CommandOutcome: Sendable {
  package var result: Result<CommandResult, KeyspaceError>
  /// The keyspace's revision right after the command, for the response header.
  package var revision: Int64

  package init(result: Result<CommandResult, KeyspaceError>, revision: Int64) {
    self.result = result
    self.revision = revision
  }
}

package struct LeaseTime: Hashable, Sendable {
  package var remaining: Int64
  package var granted: Int64

  package init(remaining: Int64, granted: Int64) {
    self.remaining = remaining
    self.granted = granted
  }
}

/// Why a request got no response from the keyspace.
package enum RequestError: Error, Hashable, Sendable {
  case noLeader
  case notLeader
  case timedOut
  /// Proposed to a leader that was lost, and its fate could not be learned in time.
  case timedOutLeaderLost
  case overloaded
  case tooLarge(bytes: Int, limit: Int)
  case stopping
  /// The member has withdrawn from its clients. It has done nothing, so another member may get the same request.
  case withdrawn(Readiness)
  case keyspace(KeyspaceError)
  case badTransferTarget
}

package struct MemberStatus: Sendable {
  package struct Peer: Sendable {
    /// The Raft ID of the member's present data directory.
    package var id: MemberID
    /// Empty for an added member that has not started yet.
    package var name: String
    package var peerURLs: [String]
    package var clientURLs: [String]
    /// False for a member that was added as a voter, even while Raft still has it as a learner.
    package var isLearner: Bool
    package var isConnected: Bool
    /// The highest level that the member understands, or nil while it is not connected.
    package var level: FeatureLevel?

    package init(
      id: MemberID, name: String, peerURLs: [String], clientURLs: [String], isLearner: Bool,
      isConnected: Bool, level: FeatureLevel? = nil
    ) {
      self.id = id
      self.name = name
      self.peerURLs = peerURLs
      self.clientURLs = clientURLs
      self.isLearner = isLearner
      self.isConnected = isConnected
      self.level = level
    }

    package init(
      id: MemberID, name: String, peerURL: String, clientURL: String, isLearner: Bool, isConnected: Bool
    ) {
      self.init(
        id: id, name: name, peerURLs: [peerURL], clientURLs: [clientURL], isLearner: isLearner,
        isConnected: isConnected)
    }

    package var peerURL: String { peerURLs.first ?? "" }
    package var clientURL: String { clientURLs.first ?? "" }
  }

  package var raft: Status
  package var commitIndex: LogIndex
  package var appliedIndex: LogIndex
  package var lastLogIndex: LogIndex
  /// All members of the cluster, this one too.
  package var members: [Peer]
  package var leaderChanges: UInt64
  package var proposalsPending: Int
  package var proposalsFailed: UInt64
  /// The present election timeout in nanoseconds, or 0 before Raft has started.
  package var electionTimeout: UInt64 = 0
  package var readiness: Readiness

  package init(
    raft: Status, commitIndex: LogIndex, appliedIndex: LogIndex, lastLogIndex: LogIndex, members: [Peer],
    leaderChanges: UInt64, proposalsPending: Int, proposalsFailed: UInt64, readiness: Readiness = .ready
  ) {
    self.raft = raft
    self.commitIndex = commitIndex
    self.appliedIndex = appliedIndex
    self.lastLogIndex = lastLogIndex
    self.members = members
    self.leaderChanges = leaderChanges
    self.proposalsPending = proposalsPending
    self.proposalsFailed = proposalsFailed
    self.readiness = readiness
  }
}
