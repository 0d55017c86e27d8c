package import Raft

/// What can happen to a `Node`.
package enum Event: Hashable, Sendable {
  case input(Input)
  /// A client sends so many commands. No two commands in a cluster have the same payload.
  case proposals(Int)
  case read
  /// The worker finishes its oldest job.
  case work(Worker)
  /// The state machine writes a checkpoint, and the log is cut there.
  case checkpoint
  /// The member loses power and starts again. Of the write in progress, so many records have reached the disk.
  case restart(records: Int)
  case timer(RaftTimer)
  /// Nothing new, so that the outputs of the last inputs are taken.
  case endOfTurn
}

/// The threads that work for Raft, each at its own pace.
package enum Worker: UInt8, CaseIterable, Sendable {
  case disk, applier
}

/// An input on its way. What a member's own threads report, such as loaded entries, is a packet to itself.
package struct Packet: Hashable, Sendable {
  package let from: MemberID
  package let to: MemberID
  package let input: Input
}

/// What an event at one member means for the others, and for the `History`.
package struct Effects: Sendable {
  package var packets: [Packet] = []
  package var facts: [Fact] = []
  package var coverage: Set<CoveragePoint> = []
}
