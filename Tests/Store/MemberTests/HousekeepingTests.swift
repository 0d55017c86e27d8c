import Keyspace
import MemberTable
import Raft
import StoreConfiguration
import Testing

@testable import Member

@Suite struct HousekeepingTests {
  private let ids: [UInt64] = [0x1111_1111_1111_1111, 0x2222_2222_2222_2222]

  private func table(_ hosts: String...) throws -> MemberTable {
    var table = MemberTable()
    let records = zip(ids, hosts).map {
      MemberRecord(id: $0, name: "m\($0)", peerURLs: ["http://\($1):2380"], isInitial: true)
    }
    try table.apply(.bootstrap(records))
    return table
  }

  @Test func `a member at the old address of another publishes it when it is free, and only once`() throws {
    let (id, name) = (ids[0], "m\(ids[0])")
    let own = MemberConfiguration(
      name: name, listenClientURLs: [], listenPeerURLs: [MemberURL(Address(host: "b", port: 2380))])
    var housekeeping = Housekeeping()
    let tables = try [table("a", "b"), table("a", "c"), table("b", "c"), table("updated", "c")]

    let changes = tables.map {
      housekeeping.publication(of: own, as: MemberID(id), in: $0, includesPeerURLs: true)
    }

    let expected = MemberTableChange.publish(id: id, name: name, clientURLs: [], peerURLs: ["http://b:2380"])
    #expect(changes == [nil, expected, nil, nil])
  }

  @Test func `members that have swapped their addresses both publish them`() throws {
    var (table, members) = (try table("a", "b"), [Housekeeping(), Housekeeping()])

    for at in [0, 1, 0, 1] {
      let host = ["b", "a"][at]
      let own = MemberConfiguration(
        name: "m\(ids[at])", listenClientURLs: [MemberURL(Address(host: host, port: 2379))],
        listenPeerURLs: [MemberURL(Address(host: host, port: 2380))])
      let change = members[at].publication(of: own, as: MemberID(ids[at]), in: table, includesPeerURLs: true)
      try table.apply(try #require(change))
    }

    #expect(table.members.map(\.peerURLs) == [["http://b:2380"], ["http://a:2380"]])
  }

  @Test func `a member publishes a new name, and keeps peer URLs that no other member needs`() throws {
    var (table, housekeeping) = (try table("a", "b"), Housekeeping())
    try table.apply(.publish(id: ids[0], name: "old", clientURLs: ["http://a:2379"], peerURLs: nil))
    let own = MemberConfiguration(
      name: "new", listenClientURLs: [MemberURL(Address(host: "a", port: 2379))],
      listenPeerURLs: [MemberURL(Address(host: "b", port: 2380))])

    let change = housekeeping.publication(of: own, as: MemberID(ids[0]), in: table, includesPeerURLs: true)

    #expect(change == .publish(id: ids[0], name: "new", clientURLs: ["http://a:2379"], peerURLs: nil))
  }

  @Test(arguments: [FeatureLevel.v1, .latest])
  func `the latest level is not raised`(level: FeatureLevel) {
    #expect(Housekeeping.mayRaiseLevel(level, downgradeIndex: nil, announcements: []) == (level == .v1))
  }
}
