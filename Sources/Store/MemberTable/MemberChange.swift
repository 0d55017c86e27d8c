/// A change of members as a client requests it.
package enum MemberChange: Hashable, Sendable {
  case add(peerURLs: [String], isLearner: Bool)
  case remove(id: UInt64)
  case update(id: UInt64, peerURLs: [String])
  case promote(id: UInt64)
}
