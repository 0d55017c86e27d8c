/// The members that the cluster should have. It is replicated state, and the leader makes Raft's membership
/// follow it. The table is empty until a leader bootstraps it; the configuration then stands in for it.
///
/// Invariants: the lists are sorted by ID, and no two of their IDs share a slot; no two of `members`
/// share a peer URL; a table that is not empty has a voter.
package struct MemberTable: Hashable, Sendable {
  /// The bits of an ID that all data directories of one member share.
  package static let slotMask: UInt64 = 0xFFFF_FF00_0000_0000
  package static let maxMembers = 64
  /// etcd's default for `--max-learners`.
  package static let maxLearners = 1
  static let maxRemoved = 1 << 16
  static let maxURLs = 16
  static let maxTextBytes = 512

  package internal(set) var members: [MemberRecord] = []
  /// Removed members that Raft's membership may still contain. They keep voting until it does not.
  package internal(set) var leaving: [MemberRecord] = []
  /// The IDs of removed members, whose slots are never used again.
  package internal(set) var removed: [UInt64] = []

  package init() {}

  package var isEmpty: Bool { members.isEmpty }

  /// Whether a configuration file alone can describe these members, as feature level 1 requires.
  package var isInitial: Bool { removed.isEmpty && leaving.isEmpty && members.allSatisfy(\.isInitial) }

  package static func isSameSlot(_ one: UInt64, _ other: UInt64) -> Bool { (one ^ other) & slotMask == 0 }

  /// Returns the member whose slot `id` belongs to.
  package func member(holding id: UInt64) -> MemberRecord? {
    members.first { Self.isSameSlot($0.id, id) }
  }

  package func wasRemoved(_ id: UInt64) -> Bool { removed.contains { Self.isSameSlot($0, id) } }

  /// Applies the change, or throws and changes nothing.
  package mutating func apply(_ change: MemberTableChange) throws(MemberTableError) {
    var next = self
    try next.perform(change)
    next.members.sort { $0.id < $1.id }
    next.leaving.sort { $0.id < $1.id }
    next.removed.sort()
    try next.validate()
    self = next
  }

  private mutating func perform(_ change: MemberTableChange) throws(MemberTableError) {
    switch change {
    case .bootstrap(let records):
      guard isEmpty else { throw .idExists }
      members = records
    case .add(let id, let peerURLs, let isLearner):
      guard !isEmpty else { throw .notEnoughStarted }
      guard !isLearner || members.count(where: \.isLearner) < Self.maxLearners else { throw .tooManyLearners }
      members.append(MemberRecord(id: id, peerURLs: peerURLs, isLearner: isLearner))
    case .remove(let id):
      leaving.append(members.remove(at: try position(of: id)))
    case .forget(let id):
      guard let at = leaving.firstIndex(where: { $0.id == id }) else { throw .notFound }
      removed.append(leaving.remove(at: at).id)
    case .keepOnly(let id):
      let all = members + leaving
      guard var survivor = all.first(where: { Self.isSameSlot($0.id, id) }) else { throw .notFound }
      survivor.isLearner = false
      removed += all.map(\.id).filter { $0 != survivor.id }
      members = [survivor]
      leaving = []
    case .update(let id, let peerURLs):
      members[try position(of: id)].peerURLs = peerURLs
    case .promote(let id):
      let at = try position(of: id)
      guard members[at].isLearner else { throw .notLearner }
      members[at].isLearner = false
    case .publish(let id, let name, let clientURLs, let peerURLs):
      let at = try position(of: id)
      members[at].name = name
      members[at].clientURLs = clientURLs
      if let peerURLs { members[at].peerURLs = peerURLs }
    case .claim(let id, let incarnation):
      let at = try position(of: id)
      guard !members[at].isInitial, members[at].incarnation ?? incarnation == incarnation else {
        throw .idExists
      }
      members[at].incarnation = incarnation
    }
  }

  private func position(of id: UInt64) throws(MemberTableError) -> Int {
    guard let at = members.firstIndex(where: { Self.isSameSlot($0.id, id) }) else { throw .notFound }
    return at
  }

  /// Checks the invariants of a table that has been bootstrapped.
  func validate() throws(MemberTableError) {
    guard members.count + leaving.count <= Self.maxMembers, removed.count <= Self.maxRemoved else {
      throw .tooManyMembers
    }
    guard members.contains(where: { !$0.isLearner }) else { throw .notEnoughStarted }
    let slots = ((members + leaving).map(\.id) + removed).map { $0 & Self.slotMask }
    guard Set(slots).count == slots.count else { throw .idExists }
    for member in members {
      let texts = member.peerURLs + member.clientURLs + [member.name]
      guard (1...Self.maxURLs).contains(member.peerURLs.count), member.clientURLs.count <= Self.maxURLs,
        texts.allSatisfy({ $0.utf8.count <= Self.maxTextBytes })
      else { throw .invalidURLs }
    }
    let peerURLs = members.flatMap { Set($0.peerURLs) }
    guard Set(peerURLs).count == peerURLs.count else { throw .peerURLExists }
  }
}
