internal import Keyspace
internal import Raft

/// Background duties of a member that follow its consensus loop. The loop calls it on its event loop.
protocol MemberMonitor: AnyObject {
  /// Called once, when the loop starts its peers. The monitor keeps its own timer from then on.
  func start(_ member: any MonitoredMember)
  /// Called with the keyspace's position after each applied batch.
  func applied(_ position: StorePosition)
  /// Called with the body of a peer's report frame.
  func received(report: [UInt8], from peer: MemberID)
  /// Cancels the timer and releases the member. It does not block, and is also how a crash is simulated.
  func stop()
}

/// What a `MemberMonitor` may do with its member, on the consensus loop's event loop.
protocol MonitoredMember: AnyObject {
  var myself: MemberID { get }
  /// The status as last published.
  var monitoredStatus: MemberStatus { get }
  /// Sends and flushes a report frame to every connected peer that understands it.
  func broadcast(report: [UInt8])
  /// Proposes a command as `Caller.system`. The monitor observes the effect, so there is no completion.
  func proposeAsSystem(_ command: Command)
  /// Stops the member for good, as any fatal error does.
  func fence(_ cause: Divergence)
}

/// This member's data differs from that of a quorum. No check of its files can reveal that.
package struct Divergence: Error, CustomStringConvertible {
  package let description: String
}
