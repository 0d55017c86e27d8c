internal import Raft

/// Decides when a member that has just started may serve its own copy of the data.
///
/// After a crash the keyspace is back at its last checkpoint, and a new member's is empty. Both then replay history,
/// in which keys are missing, old changes look new, and authentication may not be enabled yet. The member's own log
/// cannot tell when that is over, because entries are applied before they are durable here. So the member makes one
/// linearizable read. etcd gets the same effect by waiting for an entry of its own.
///
/// Invariant: in `serving`, everything that was committed before this process started is applied. That state is final.
enum ServiceStart: Equatable {
  case awaitingReadIndex
  case applying(through: LogIndex)
  case serving

  /// The index that the applier must still reach, if it is known.
  var awaitedIndex: LogIndex? {
    if case .applying(let index) = self { index } else { nil }
  }

  /// Only the first counts, or a member under constant load might never reach the newest.
  mutating func recordReadIndex(_ index: LogIndex) {
    if self == .awaitingReadIndex { self = .applying(through: index) }
  }

  /// Returns true once, when the service begins.
  mutating func recordApplied(_ index: LogIndex) -> Bool {
    guard let awaitedIndex, index >= awaitedIndex else { return false }
    self = .serving
    return true
  }
}
