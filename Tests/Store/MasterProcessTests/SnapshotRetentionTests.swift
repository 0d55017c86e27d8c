import Host
import Testing

@testable import MasterProcess

@Suite struct SnapshotRetentionTests {
  private let retention = SnapshotRetention(member: "a", keep: 2)

  private func name(hour: Int, revision: Int64) -> String {
    retention.name(time: "20260131T0\(hour)0000.000Z", revision: revision)
  }

  private func expired(_ names: [String]) throws -> [String] {
    let last = try #require(names.last)
    return retention.expired(among: names, latest: try #require(retention.snapshot(named: last)))
  }

  @Test func `a name has the member, the time and the revision`() {
    #expect(name(hour: 1, revision: 42) == "a-20260131T010000.000Z-r42.db")
  }

  @Test func `a snapshot with the clock's time is recognized`() {
    #expect(retention.snapshot(named: retention.name(time: CurrentTime.forFileName(), revision: 7)) != nil)
  }

  @Test func `the oldest beyond the limit expire`() throws {
    let names = (1...4).map { name(hour: $0, revision: 7) }
    #expect(try expired(names) == Array(names.prefix(2)))
  }

  @Test(arguments: [
    "b-20260131T000000.000Z-r1.db", "a-b-20260131T000000.000Z-r1.db", "a-1-20260131T000000.000Z-r1.db",
    "a-before-upgrade.db", "a-manual-r1.db", "a-20260131T000000.000Z-r1.db.part", "a-.db",
  ])
  func `other files never expire`(other: String) throws {
    #expect(try expired([other, name(hour: 1, revision: 1), name(hour: 2, revision: 2)]) == [])
  }

  @Test func `snapshots of an emptied cluster do not displace those from before`() throws {
    let before = [name(hour: 1, revision: 900), name(hour: 2, revision: 950)]
    let after = (3...5).map { name(hour: $0, revision: 1) }
    #expect(try expired(before + after) == [after[0]])
  }

  @Test func `snapshots that a clock has dated ahead do not displace later ones`() throws {
    let ahead = [name(hour: 8, revision: 9), name(hour: 9, revision: 10)]
    #expect(try expired(ahead + [name(hour: 1, revision: 11), name(hour: 2, revision: 12)]) == ahead)
  }

  @Test func `the latest is kept after the clock was set back`() throws {
    let names = [name(hour: 8, revision: 1), name(hour: 9, revision: 2), name(hour: 1, revision: 3)]
    #expect(try expired(names) == [names[0]])
  }
}
