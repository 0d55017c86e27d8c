package import MemberTable
internal import PlantedBugs
package import Raft
internal import StoreConfiguration

/// Turns a client's request into changes of the member table, or refuses it as etcd would.
///
/// The checks use one member's view, so concurrent requests can pass them together. `MembershipPlanner` protects
/// the quorum in any case.
package struct ChangeCheck: Sendable {
  package var table: MemberTable
  package var listing: [MemberDirectory.Listing]
  /// The members that this one is connected to, and itself.
  package var connected: [MemberID]
  /// The voters that are known not to be ready. Unlike in etcd, no change counts on them: they may be connected and
  /// store nothing.
  package var unready: [MemberID] = []
  /// The learners that the leader considers caught up.
  package var caughtUp: [MemberID] = []
  package var isStrict = true

  package init(table: MemberTable, listing: [MemberDirectory.Listing], connected: [MemberID]) {
    self.table = table
    self.listing = listing
    self.connected = connected
  }

  /// Returns the changes to propose, in order. The last one is the request's own. `newID` is for an added member.
  package func changes(for request: MemberChange, newID: UInt64) throws(MemberTableError)
    -> [MemberTableChange]
  {
    switch request {
    case .add(let peerURLs, let isLearner):
      let urls = try Self.normalized(peerURLs)
      if isStrict { try checkAddition(isLearner: isLearner) }
      // After a forced new cluster, the members that have not returned are unlisted and must not block their URLs.
      let vacant = table.members.filter { record in
        record.peerURLs.contains(where: urls.contains) && !listing.contains { $0.record.id == record.id }
      }
      return vacant.map { .remove(id: $0.id) } + [.add(id: newID, peerURLs: urls, isLearner: isLearner)]
    case .remove(let id):
      let record = try listed(id).record
      if isStrict, !Planted.has(.removalIgnoresQuorum) { try checkRemoval(of: record) }
      return [.remove(id: record.id)]
    case .update(let id, let peerURLs):
      let urls = try Self.normalized(peerURLs)
      return [.update(id: try listed(id).record.id, peerURLs: urls)]
    case .promote(let id):
      let member = try listed(id)
      guard member.isLearner else { throw .notLearner }
      // A learner that replaces a lost directory is promoted by the leader.
      guard member.record.isLearner, caughtUp.contains(member.id) else { throw .learnerNotReady }
      return [.promote(id: member.record.id)]
    }
  }

  private var voters: [MemberDirectory.Listing] { listing.filter { !$0.isLearner } }

  private func listed(_ id: UInt64) throws(MemberTableError) -> MemberDirectory.Listing {
    guard let member = listing.first(where: { $0.id.rawValue == id }) else { throw .notFound }
    return member
  }

  /// The new member counts as down, except in a cluster of one, which could not grow otherwise.
  private func checkAddition(isLearner: Bool) throws(MemberTableError) {
    guard voters.count > 1 else { return }
    let quorum = (voters.count + 1) / 2 + 1
    guard isLearner || voters.count(where: \.record.hasStarted) >= quorum else { throw .notEnoughStarted }
    guard voters.count(where: isReady) >= quorum else { throw .unhealthy }
  }

  private func checkRemoval(of record: MemberRecord) throws(MemberTableError) {
    guard let voter = voters.first(where: { $0.record.id == record.id }) else { return }
    let rest = voters.filter { $0 != voter }
    let quorum = rest.count / 2 + 1
    guard rest.count(where: \.record.hasStarted) >= quorum else { throw .notEnoughStarted }
    guard connected.contains(voter.id) else { return }
    guard rest.count(where: isReady) >= quorum else { throw .unhealthy }
  }

  private func isReady(_ voter: MemberDirectory.Listing) -> Bool {
    connected.contains(voter.id) && !unready.contains(voter.id)
  }

  private static func normalized(_ urls: [String]) throws(MemberTableError) -> [String] {
    let parsed = urls.compactMap { MemberURL($0)?.description }
    guard !parsed.isEmpty, parsed.count == urls.count else { throw .invalidURLs }
    return Set(parsed).sorted()
  }
}

extension MemberRecord {
  fileprivate var hasStarted: Bool { isInitial || incarnation != nil }
}
