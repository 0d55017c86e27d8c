internal import Keyspace
internal import Logging
internal import MemberHealth
internal import Raft

/// Background duties of a member that follow its consensus loop. The loop calls it on its event loop.
protocol MemberMonitor: AnyObject {
  /// Called once, when the loop starts its peers. The monitor keeps its own timer from then on.
  func start(_ member: any MonitoredMember)
  /// Called with the keyspace's position after each applied batch.
  func applied(_ position: StorePosition)
  func received(_ report: HashReport, from peer: MemberID)
  /// Cancels the timer and releases the member. It does not block, and is also how a crash is simulated.
  func stop()
}

/// What a `MemberMonitor` may do with its member, on the consensus loop's event loop.
protocol MonitoredMember: AnyObject {
  var myself: MemberID { get }
  /// The status as last published.
  var monitoredStatus: MemberStatus { get }
  /// Sends the report to every connected peer that understands it.
  func broadcast(_ report: HashReport)
  /// Proposes a command as `Caller.system`. The monitor observes the effect, so there is no completion.
  func proposeAsSystem(_ command: Command)
  /// Stops the member for good, as any fatal error does.
  func fence(_ cause: Divergence)
}

/// This member's data differs from that of a quorum. No check of its files can reveal that.
package struct Divergence: Error, CustomStringConvertible {
  package let description: String
}

extension Divergence {
  /// A quorum has followed a leader that lacks this member's committed entry.
  init(lostIndex index: LogIndex) {
    description = """
      the leader lacks the entry that this member committed at index \(index). Another member's data was \
      probably put back to an older copy, so the cluster has lost writes that this member's data still has
      """
  }

  /// The message while it is not known yet whether a quorum follows that leader.
  static func leaderRejected(at index: LogIndex) -> LogLine {
    .error(
      """
      ignoring a leader that lacks an entry that this member committed. A member's data was probably put back \
      to an older copy. Start all members: those whose data differs from the majority's then stop
      """, metadata: ["index": "\(index)"])
  }
}
