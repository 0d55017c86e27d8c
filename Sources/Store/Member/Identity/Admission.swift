internal import Raft
internal import Reconfiguration

/// Decides when a founder's new data directory may start to vote (see `DataIdentity`), and which refusals of other
/// directories are news. It starts afresh whenever this member changes its ID.
struct Admission {
  enum Verdict: Equatable {
    /// Enough peers have recorded this directory.
    case admitted
    /// A majority of new members starts the cluster without the others.
    case bootstraps
    /// `isNews` is true once for each count, so that the wait is logged only when it changes.
    case waits(knownBy: Int, needed: Int, isNews: Bool)
  }

  /// The time that a member with data gets to show itself, before a majority bootstraps without it. It covers one
  /// attempt to connect and shake hands.
  private static let graceSeconds = 3

  /// The peers that have recorded this directory under its initial ID.
  private var admittedBy: Set<MemberSlot> = []
  private var reportedCount: Int?
  /// The time since the start, or since the last handshake that suggested an existing cluster.
  private var quietSeconds = 0
  /// The last directory that was refused in each slot.
  private var refusedIncarnations: [MemberID: UInt64] = [:]
  /// Configured slots that the membership lacks.
  private var strangers: Set<MemberID> = []

  mutating func passSecond() { quietSeconds += 1 }

  mutating func noteSignOfCluster() { quietSeconds = 0 }

  /// `vouching` are the connected founders that have recorded this directory. They still count after they have gone.
  mutating func decide(vouching: [MemberSlot], founders: Int, isNewMajority: Bool) -> Verdict {
    admittedBy.formUnion(vouching)
    let count = admittedBy.count
    let needed = DataIdentity.admissionsNeeded(members: founders, quorum: founders / 2 + 1)
    if count >= needed { return .admitted }
    if quietSeconds >= Self.graceSeconds, isNewMajority { return .bootstraps }
    return .waits(knownBy: count, needed: needed, isNews: exchange(&reportedCount, with: count) != count)
  }

  /// Returns whether another directory than this one was last refused in the peer's slot.
  mutating func noteRefusal(of peer: MemberID, incarnation: UInt64) -> Bool {
    refusedIncarnations.updateValue(incarnation, forKey: peer.placeholder) != incarnation
  }

  /// Returns whether this is the first stranger in the peer's slot.
  mutating func noteStranger(_ peer: MemberID) -> Bool { strangers.insert(peer.placeholder).inserted }
}
