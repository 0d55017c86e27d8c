package import MemberTable
internal import PlantedBugs
package import Raft
package import StoreConfiguration

/// What a blank data directory does about a member table that a peer has shown it. A directory is blank if it has
/// never voted or heard from a leader, so it may still change its ID.
///
/// It uses the ID of an added member only after the log has given that ID to its incarnation. Every other
/// directory takes an ID of its own. So no two directories ever vote under one ID.
package enum JoinStep: Hashable, Sendable {
  /// It is where it belongs, or its claim is not committed yet.
  case wait
  /// It moves to this member's slot, and either claims the member's ID or takes one of its own.
  case move(to: MemberRecord, claims: Bool)
  /// Its claim is committed.
  case admit
  case takeOwnID
  case notListed

  /// `id` is the directory's present ID, or nil if it belongs to another cluster than `table`.
  package init(
    table: MemberTable, own: MemberConfiguration, id: MemberID?, incarnation: UInt64, isAdmitted: Bool
  ) {
    let urls = own.peerURLs.map(\.description)
    let named = table.members.filter { $0.name == own.name }
    let atOwnURL = table.members.first {
      ($0.name.isEmpty || $0.name == own.name) && $0.peerURLs.contains(where: urls.contains)
    }
    let held = id.flatMap { table.member(holding: $0.rawValue) }
    guard let record = atOwnURL ?? held ?? (named.count == 1 ? named.first : nil) else {
      self = .notListed
      return
    }
    let ignoresClaim = !record.isInitial && Planted.has(.rejoinsUnderVotedID)
    let isUnclaimed = !record.isInitial && record.incarnation == nil
    if record != held {
      self = .move(to: record, claims: isUnclaimed || ignoresClaim)
    } else if isAdmitted || id?.rawValue != record.id || isUnclaimed {
      self = .wait
    } else {
      self = !record.isInitial && record.incarnation == incarnation || ignoresClaim ? .admit : .takeOwnID
    }
  }
}
