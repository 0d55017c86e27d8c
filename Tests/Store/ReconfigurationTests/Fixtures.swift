import MemberTable
import Raft
import Reconfiguration
import StoreConfiguration

/// The ID of a slot's nth data directory.
func id(_ slot: UInt64, _ directory: UInt64 = 1) -> MemberID { MemberID(slot << 40 | directory) }

let (a, b, c, d) = (id(1), id(2), id(3), id(4))

func url(_ member: MemberID) -> String { "http://m\(member.rawValue >> 40):2380" }

func adding(_ member: MemberID, isLearner: Bool = false) -> MemberTableChange {
  .add(id: member.rawValue, peerURLs: [url(member)], isLearner: isLearner)
}

/// A table that was bootstrapped with `founders`, named m1, m2 and so on, after some changes.
func table(_ founders: [MemberID] = [a, b, c], _ changes: MemberTableChange...) throws -> MemberTable {
  let records = founders.map {
    MemberRecord(id: $0.rawValue, name: "m\($0.rawValue >> 40)", peerURLs: [url($0)], isInitial: true)
  }
  var table = MemberTable()
  for change in [.bootstrap(records)] + changes { try table.apply(change) }
  return table
}

func configured(_ name: String, at url: String) -> MemberConfiguration {
  MemberConfiguration(name: name, listenClientURLs: [], listenPeerURLs: [url].compactMap { MemberURL($0) })
}

/// The directory of member `a`.
func directory(
  _ table: MemberTable, configuring members: [MemberConfiguration] = [configured("m1", at: url(a))]
) -> MemberDirectory {
  MemberDirectory(
    table: table, configuration: ClusterConfiguration(name: "test", members: members), own: members[0],
    ownSlot: a)
}
