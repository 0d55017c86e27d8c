import Raft

/// One world with all kinds of faults would be too large, so each has those that concern one mechanism.
extension SmallWorld {
  package static let all = elections + replication + reads + reconfiguration

  private static let any = Budget.unlimited
  private static let (a, c, d, e) = (MemberID(1), MemberID(3), MemberID(4), MemberID(5))

  private static let elections = [
    SmallWorld(
      name: "first-election", start: .emptyDisks, terms: 1,
      budget: [.timeouts: 2, .crashes: 1, .stalls: 1, .losses: 2],
      deepBudget: [.delays: 1],
      coverage: [.election, .commit, .secondCandidateOfTerm, .crashWithUnwrittenVote]),
    // What a member has said in a term that it then forgets arrives after its restart.
    SmallWorld(
      name: "forgotten-term", terms: 2,
      budget: [.timeouts: 1, .transfers: 1, .crashes: 1, .stalls: 1, .delays: 1],
      deepBudget: [.proposals: 1, .losses: 1], coverage: [.election, .commit]),
    SmallWorld(
      name: "election-of-five", voters: 5, terms: 2,
      budget: [.transfers: 1, .proposals: 1, .crashes: 1, .stalls: 1],
      deepBudget: [.partitions: 1], coverage: [.election, .commit]),
    SmallWorld(
      name: "closed-connections", terms: 3,
      budget: [.connections: 2, .resignations: 1, .proposals: 1, .losses: 1],
      deepBudget: [.transfers: 1, .stalls: 1], protectsLeader: true, coverage: [.election, .commit]),
    // The deposed leader has the longest log, but lacks the entry that its successor has committed.
    SmallWorld(
      name: "longer-older-log", start: .twoLeaders, terms: 3,
      budget: [.proposals: 1, .timeouts: 1, .resignations: 1, .partitions: 1],
      deepBudget: [.losses: 1, .transfers: 1], coverage: [.election, .candidateWithLongerOlderLog]),
    SmallWorld(
      name: "transfer-in-any-order", schedule: .free, terms: 2,
      budget: [.transfers: 1],
      deepBudget: [.crashes: 1], coverage: [.election, .commit]),
  ]

  private static let replication = [
    SmallWorld(
      name: "conflicts", terms: 4,
      budget: [.proposals: 1, .timeouts: 2, .losses: any],
      deepBudget: [.timeouts: 3], hasSmallBuffers: true,
      coverage: [
        .truncation, .sentFromDisk, .leaderOfOlderTerm, .candidateWithShorterLog, .appendAfterOtherTerm,
        .commitBeyondAppend, .olderTermOnQuorum,
      ]),
    SmallWorld(
      name: "retransmission", terms: 2,
      budget: [.proposals: 1, .timeouts: 1, .heartbeats: 1, .losses: any],
      deepBudget: [.proposals: 2, .heartbeats: 2], coverage: [.truncation]),
    SmallWorld(
      name: "shared-turns", terms: 2,
      budget: [.proposals: 1, .timeouts: 1, .batches: 2, .partitions: 1],
      deepBudget: [.reads: 1, .stalls: 1], coverage: [.truncation]),
    SmallWorld(
      name: "slow-workers", terms: 2,
      budget: [.proposals: 1, .timeouts: 1, .crashes: 1, .stalls: 2, .losses: 3],
      deepBudget: [.losses: 5], hasSmallBuffers: true,
      coverage: [.truncation, .appliedFromDisk, .crashWithUnwrittenEntries, .conflictWithUnwrittenEntries]),
    SmallWorld(
      name: "snapshot-and-crash", terms: 1,
      budget: [.proposals: 2, .checkpoints: 1, .heartbeats: 2, .crashes: 1, .stalls: 1, .losses: 1],
      deepBudget: [.stalls: 2], coverage: [.snapshotInstalled, .checkpointAheadOfLog]),
    SmallWorld(
      name: "snapshot-and-election", start: .twoLeaders, terms: 3,
      budget: [.checkpoints: 1, .heartbeats: 1, .transfers: 1, .crashes: 1, .stalls: 1],
      deepBudget: [.delays: 1, .timeouts: 1],
      coverage: [
        .snapshotInstalled, .truncation, .snapshotWithinLog, .snapshotAgainstLog, .appendDuringInstall,
      ]),
    SmallWorld(
      name: "late-appends-and-snapshots", terms: 2,
      budget: [.proposals: 2, .checkpoints: 1, .heartbeats: 1, .transfers: 1, .delays: 1, .losses: 1],
      deepBudget: [.stalls: 1], coverage: [.appendWithinLog, .snapshotOfOlderTerm]),
    SmallWorld(
      name: "write-in-any-order", schedule: .free, terms: 1,
      budget: [.proposals: 1, .reads: 1],
      deepBudget: [.crashes: 1], hasSmallBuffers: true, coverage: [.commit, .leaderRead, .followerRead]),
  ]

  private static let reads = [
    SmallWorld(
      name: "reads", terms: 2,
      budget: [.reads: 1, .proposals: 1, .timeouts: 1, .losses: any],
      deepBudget: [.reads: 2],
      coverage: [.election, .leaderRead, .followerRead, .readBeforeOwnCommit, .forwardedReadBeforeOwnCommit]),
    SmallWorld(
      name: "late-reads", terms: 2,
      budget: [.reads: 2, .timeouts: 1, .delays: 1, .partitions: 1],
      deepBudget: [.crashes: 1], coverage: [.election, .leaderRead, .followerRead]),
    SmallWorld(
      name: "repeated-reads", terms: 1,
      budget: [.reads: 2, .proposals: 1, .crashes: 1, .delays: 1, .losses: 1],
      deepBudget: [.heartbeats: 1, .delays: 2], coverage: [.commit, .leaderRead, .followerRead]),
    SmallWorld(
      name: "reads-in-forgotten-term", terms: 2,
      budget: [.reads: 1, .timeouts: 1, .crashes: 1, .stalls: 1, .partitions: 1],
      deepBudget: [.delays: 1], coverage: [.election, .leaderRead, .followerRead]),
    SmallWorld(
      name: "reads-of-five", voters: 5, terms: 2,
      budget: [.reads: 1, .transfers: 1, .partitions: 2],
      deepBudget: [.proposals: 1],
      coverage: [.election, .leaderRead, .followerRead, .forwardedReadWithoutQuorum]),
  ]

  private static let reconfiguration = [
    SmallWorld(
      name: "replacement", learners: 1, terms: 2,
      budget: [.changes: 1, .timeouts: 1, .reads: 1, .partitions: 1],
      deepBudget: [.crashes: 1, .partitions: 2], changes: [.replace(a, with: d), .replace(c, with: d)],
      coverage: [.newVoters, .election, .truncation, .followerRead]),
    SmallWorld(
      name: "removals", terms: 3,
      budget: [.changes: 2, .timeouts: 1, .losses: 2],
      deepBudget: [.crashes: 1, .stalls: 1], changes: [.remove(a), .remove(c)],
      coverage: [
        .newVoters, .election, .changeBeforeOwnCommit, .changeDuringChange, .voteWhileJoint,
        .conflictWithMembership,
      ]),
    // A majority of the old voters and one of the new need not share a member.
    SmallWorld(
      name: "new-majority", learners: 2, terms: 2,
      budget: [.changes: 1, .timeouts: 1, .partitions: 2],
      deepBudget: [.reads: 1, .timeouts: 2], changes: [.set(voters: [c, d, e], learners: [])],
      coverage: [.newVoters, .election]),
  ]
}
