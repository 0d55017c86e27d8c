/// How far a process's member list can be trusted. The leader's ranks highest.
///
/// Every process responds with a list, also one that the cluster has removed or never added, so the first response
/// proves nothing. Without a leader, the list is taken from the member that has seen the most.
package struct MemberListRank: Comparable, Sendable {
  private let order: [UInt64]

  package init(_ readiness: Readiness, knowsLeader: Bool, leads: Bool, term: UInt64, appliedIndex: UInt64) {
    // The term comes before `leads`, because a deposed leader may not know it yet.
    order = [readiness == .notAMember ? 0 : 1, knowsLeader ? 1 : 0, term, leads ? 1 : 0, appliedIndex]
  }

  package static func < (one: Self, other: Self) -> Bool { one.order.lexicographicallyPrecedes(other.order) }
}
