internal import Raft

/// The lineages that this member and its peers have announced, and which of them conflict.
struct PeerLineages {
  /// What this member last told its peers.
  var announced: Lineage?
  /// The peers whose lineage conflicts with this member's. All else that they send is ignored.
  private(set) var conflicting: Set<MemberID> = []
  /// What each peer last said. It outlives the connection, because a snapshot has a connection of its own.
  private var peers: [MemberID: Lineage] = [:]

  subscript(peer: MemberID) -> Lineage? {
    get { peers[peer] }
    set { peers[peer] = newValue }
  }

  /// Whether any peer has heard from a leader.
  var hasHistory: Bool { peers.values.contains(where: \.hasHistory) }

  /// Returns the first peer whose cluster was bootstrapped with other members than `voters`.
  func contradicting(initialVoters voters: [MemberID]) -> MemberID? {
    peers.filter { $0.value.contradicts(initialVoters: voters) }.keys.min()
  }

  /// Updates `conflicting`, and returns the peers that are new to it.
  mutating func compare(with own: Lineage) -> [MemberID] {
    let before = exchange(&conflicting, with: Set(peers.filter { own.conflicts(with: $0.value) }.keys))
    return conflicting.subtracting(before).sorted()
  }
}
