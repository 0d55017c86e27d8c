import Testing

@testable import MachineBackup

@Suite struct CopyComparisonTests {
  private let member = StoreCopy(.member("a"), revision: 100)

  @Test func `the highest revision is best, and the others' losses are counted`() {
    let comparison = CopyComparison([
      member, StoreCopy(.file("/s.db"), revision: 129), StoreCopy(.archive(url: "s3://b"), revision: 130),
    ])

    #expect(
      comparison.summary == [
        "Of the copies that this master knows, the archive s3://b, at revision 130, keeps the most; "
          + "/s.db, at revision 129, would lose 1 write; the data of a, at revision 100, would lose 30 writes."
      ])
  }

  @Test func `a member's data wins a tie, and needs no words if it is alone`() {
    #expect(CopyComparison([StoreCopy(.archive(url: "s3://b"), revision: 100), member]).best == member)
    #expect(CopyComparison([member]).summary == [])
  }

  @Test func `a higher revision of a history that has ended does not count`() {
    let comparison = CopyComparison([StoreCopy(.file("/old.db"), revision: 900, isSuperseded: true), member])

    #expect(comparison.best == member)
    #expect(comparison.summary[0].hasSuffix("is from before the last recovery or restore."))
    #expect(comparison.summary(goingBackTo: 100) == [])
  }

  @Test func `going back names the copies that have more`() {
    let comparison = CopyComparison([member, StoreCopy(.file("/s.db"), revision: 40)])

    #expect(
      comparison.summary(goingBackTo: 40) == ["That state has revision 40, whereas the data of a has 100."])
  }

  @Test func `a saved backup from before a restore is of another history, although no recovery was counted`()
    throws
  {
    let stored = #"{"file": "/a.backup", "revision": 413, "recovery": 7, "clusterID": "ff"}"#
    let later = try #require(SavedBackup.parse(Array(stored.utf8)))
    let earlier = SavedBackup(file: "/a.backup", revision: 900, isEncrypted: false, recovery: 7)

    #expect(earlier.belongs(toCluster: nil) && !earlier.belongs(toCluster: 255))
    #expect(later.belongs(toCluster: 255) && !later.belongs(toCluster: 256))
    #expect(later.belongs(toCluster: nil))
  }

  @Test func `the record of a saved backup is read as 0.6.0 writes it`() {
    let stored = #"{"file": "/root/a.backup", "revision": 413, "encrypted": true, "recovery": 7}"#

    #expect(
      SavedBackup.parse(Array(stored.utf8))
        == SavedBackup(file: "/root/a.backup", revision: 413, isEncrypted: true, recovery: 7))
    #expect(SavedBackup.parse(Array(stored.replacing("413", with: "-1").utf8)) == nil)
  }
}
