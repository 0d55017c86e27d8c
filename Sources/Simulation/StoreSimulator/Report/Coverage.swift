/// Situations that are rare in life and that a run of many seeds must have been in, each at least once:
/// "sometimes" assertions. A fault that is never injected, or code that is never reached, proves nothing.
package struct Coverage: Sendable {
  /// The raw values appear in JSON reports and must not change. Text reports use `description`.
  package enum Situation: String, CaseIterable, Sendable {
    case leaderElected = "a leader was elected"
    case leaderReplaced = "a leader was replaced by another"
    case checkpoint = "a checkpoint was written"
    case compaction = "a compaction was applied"
    case snapshotSent = "a snapshot was streamed"
    case snapshotInstalled = "a snapshot was installed"
    case backupVerified = "a backup was restored and verified"
    case restartWithLog = "a member restarted with a log to replay"
    case restartTornTail = "a restart dropped a torn tail"
    case stoppedCleanly = "a member stopped cleanly"
    case crashInWrite = "a crash came in the middle of a write"
    case ownIdentity = "a member without its data took a new identity"
    case quarantineDeferred = "a damaged member asked the others for theirs"
    case dataQuarantined = "a member set damaged data aside"
    case keyspaceRotAtStart = "a start found the keyspace damaged"
    case keyspaceRotInUse = "the keyspace was found damaged in use"
    case lostMemberReplaced = "a lost member is replaced"
    case failedSync = "a failed sync stopped a member"
    case diskFull = "a full disk held up the log"
    case applyBlocked = "a full disk held up applying"
    case blockedLeaderLeft = "a leader that could not apply handed over"
    case slowLeaderLeft = "a slow leader transferred leadership"
    case memberWithdrawn = "a member withdrew from its clients"
    case memberBackInService = "a withdrawn member took calls again"
    case diskSpaceRecovered = "checkpoints found room again"
    case proposalRetried = "a proposal outlived its leader"
    case callUnknown = "a client never learned what became of its call"
    case callRetried = "a client tried its call elsewhere"
    case leaseExpired = "a lease expired"
    case leaseRenewed = "a lease was renewed"
    case watchResumed = "a watch was resumed elsewhere"
    case watchCompacted = "a watch was ended by a compaction"
    case watchCaughtUp = "a watch read history"
    case readAtRevision = "a past revision was read"
    case readCompacted = "a compacted revision was refused"
    case txnFailedCompare = "a transaction's compare failed"
    case equalWrite = "a put wrote the value that its key had"
    case clockJumped = "a clock jumped"
    case configurationChanged = "a member came back with other settings"
    case paused = "a member was paused"
    case partitioned = "members were partitioned"
    case connectionReset = "a connection closed while its leader lived"
    case ambushed = "a fault came at the worst moment"
    case leadershipTransferred = "leadership was handed over"
    case streamFull = "a stream waited for its client"
    case voterAdded = "a voter was added"
    case learnerAdded = "a learner was added"
    case learnerPromoted = "a learner was promoted"
    case memberUpdated = "a member's peer URLs were updated"
    case leaderRemoved = "the leader was removed"
    case brokenMemberRemoved = "a dead member was removed"
    case removedMemberExited = "a removed member exited"
    case removalRefused = "a removal that would lose the quorum was refused"
    case levelRaisedAfterUpgrade = "the feature level was raised after a rolling upgrade"
    case tokenIssued = "a user authenticated"
    case authDisabled = "authentication was disabled again"
    case requestDenied = "a request was denied"
    case requestRacedGrant = "a request raced with a change of its permissions"
    case watchRevoked = "an open watch lost its permission"
    case workHeld = "a worker was held"
    case linkHeld = "one direction of a link was held"
    case chainCompleted = "a chain of faults struck one member"
    case appendRejected = "a follower rejected an append"
    case entriesReplaced = "a leader's entries replaced others on a disk"
    case entriesReadBack = "committed entries were read back from the log"
    case leaseCheckpointed = "a lease's remaining time was written to the log"
    case leaseCheckpointCleared = "a renewal cleared a lease's checkpoint"
    case fileReopened = "the keyspace's file was reopened"
    case defragmented = "the keyspace was defragmented"
    case defragmentedWhileWritten = "a checkpoint was written during a defragmentation"
    case refusedByAlarm = "an alarm refused a write"
    case lockAcquired = "a client acquired a lock"
    case campaignWon = "a client won an election"
    case downgraded = "the cluster was downgraded"
    case previousReleaseRan = "the previous release ran after a downgrade"
    case clusterForced = "a new cluster was forced from one member"
    case clusterRestored = "a cluster was restored from a snapshot"
    case diskRolledBack = "a cluster recovered from a rolled-back disk"
    case watchFragmented = "a watch response was split into fragments"
    case watchTooLarge = "a watch was ended by a revision that was too large"
    case directoryRejected = "the peers rejected an outdated data directory"
    case quarantineRefused = "a third quarantine within a day was refused"
    case dataSuspected = "a member marked its data as suspect"
    case livenessReached = "a majority recovered once the faults stopped"
  }

  package private(set) var counts: [Situation: UInt64] = [:]

  package init() {}

  mutating func reach(_ situation: Situation) {
    counts[situation, default: 0] += 1
  }

  package mutating func add(_ other: Coverage) {
    for (situation, count) in other.counts { counts[situation, default: 0] += count }
  }

  package var missed: [Situation] { Situation.allCases.filter { counts[$0] == nil } }
}

extension Coverage.Situation: CustomStringConvertible {
  package var description: String {
    switch self {
    case .restartTornTail: "a restart discarded a torn write"
    case .crashInWrite: "a member crashed during a write"
    case .ownIdentity: "a member that lost its data took a new member ID"
    case .quarantineDeferred: "a member with corrupt data queried its peers"
    case .dataQuarantined: "a member quarantined corrupt data"
    case .keyspaceRotAtStart: "keyspace corruption was detected at startup"
    case .keyspaceRotInUse: "keyspace corruption was detected while running"
    case .lostMemberReplaced: "a lost member was replaced"
    case .diskFull: "a full disk blocked the WAL"
    case .applyBlocked: "a full disk blocked applying"
    case .blockedLeaderLeft: "a leader that could not apply transferred leadership"
    case .diskSpaceRecovered: "checkpoints resumed after disk space was freed"
    case .proposalRetried: "a proposal was retried after a leader change"
    case .callUnknown: "the outcome of a client call stayed unknown"
    case .callRetried: "a client retried a call on another member"
    case .watchResumed: "a watch resumed on another member"
    case .watchCompacted: "a watch was cancelled by a compaction"
    case .readCompacted: "a request for a compacted revision was rejected"
    case .configurationChanged: "a member restarted with different settings"
    case .connectionReset: "a connection was reset while the leader was running"
    case .ambushed: "a targeted fault was injected"
    case .leadershipTransferred: "leadership was transferred"
    default: rawValue
    }
  }
}
