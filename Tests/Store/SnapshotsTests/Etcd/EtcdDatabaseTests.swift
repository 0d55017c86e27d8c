import Bytes
import Keyspace
import Testing

@testable import Snapshots

@Suite struct EtcdDatabaseTests {
  private func bigEndian(_ number: Int64) -> [UInt8] { withUnsafeBytes(of: number.bigEndian, Array.init) }
  private func revision(_ main: Int64) -> [UInt8] { bigEndian(main) + Array("_".utf8) + bigEndian(0) }

  private func message(key: String? = nil, _ numbers: KeyValuePairs<UInt64, Int64>) -> [UInt8] {
    var writer = ByteWriter()
    if let key {
      writer.varint(1 << 3 | 2)
      writer.prefixed(key.utf8)
    }
    for (field, number) in numbers {
      writer.varint(field << 3)
      writer.varint(UInt64(bitPattern: number))
    }
    return writer.bytes
  }

  private func put(_ key: String, at main: Int64, version: Int64 = 1) -> (key: [UInt8], value: [UInt8]) {
    (revision(main), message(key: key, [2: 2, 3: main, 4: version]))
  }

  /// Three revisions under a branch page, and a lease.
  private func sample(_ bucket: String? = nil, _ entries: BoltImage.Entries = []) -> BoltImage {
    var image = BoltImage()
    let deletion = (revision(4) + Array("t".utf8), message(key: "a", [:]))
    let leaves = [[put("a", at: 2)], [put("b", at: 3), deletion]].map { image.add(BoltImage.leaf($0)) }
    image.buckets["key"] = BoltImage.header(root: image.add(BoltImage.branch(leaves)))
    image.buckets["lease"] = BoltImage.inline([(bigEndian(7), message([1: 7, 2: 60, 3: 20]))])
    if let bucket { image.buckets[bucket] = BoltImage.inline(entries) }
    return image
  }

  private func history(_ root: (inout BoltImage) -> UInt64) -> BoltImage {
    var image = BoltImage()
    let page = root(&image)
    image.buckets["key"] = BoltImage.header(root: page)
    return image
  }

  private func open(_ bytes: [UInt8]) throws -> EtcdDatabase {
    try EtcdDatabase(size: bytes.count) { Array(bytes[$0..<$0 + $1]) }
  }

  @Test func `a lease keeps its remaining time`() throws {
    var leases: [StoredLease] = []
    try open(sample().bytes).forEachLease { leases.append($0) }
    #expect(leases == [StoredLease(id: 7, ttl: 60, remaining: 20)])
  }

  @Test func `the revision and the compaction are those with which etcd would start`() throws {
    let (finished, scheduled) = (Array("finishedCompactRev".utf8), Array("scheduledCompactRev".utf8))
    var bumped = sample("meta", [(scheduled, revision(1000))])
    bumped.buckets["key"] = BoltImage.inline([put("a", at: 2), (revision(1000), [])])
    let cases: [(image: BoltImage, revision: Int64, compacted: Int64, keys: Int64)] = [
      (BoltImage(), 1, -1, 0),
      (sample(), 4, -1, 1),
      (sample("meta", [(finished, revision(2)), (scheduled, revision(3))]), 4, 3, 1),
      (sample("meta", [(finished, revision(9))]), 9, 9, 1),
      (bumped, 1000, 1000, 1),
    ]
    for (image, revision, compacted, keys) in cases {
      let summary = try open(image.bytes).summary()
      #expect([summary.revision, summary.compactRevision, summary.keys] == [revision, compacted, keys])
    }
  }

  @Test func `a hostile file is refused with its reason`() {
    var overlapping = BoltImage.leaf([put("a", at: 2), put("b", at: 3)])
    overlapping[36] = 16
    let cases: [(BoltImage, String)] = [
      (history { $0.add(BoltImage.branch([$0.nextPage])) }, "referenced twice"),
      (history { $0.add(BoltImage.branch([.max])) }, "out of range"),
      (history { $0.add(BoltImage.branch([])) }, "no children"),
      (history { $0.add(overlapping) }, "overlaps"),
      (history { $0.add(BoltImage.leaf([put("a", at: 2)], flags: 1)) }, "holds another bucket"),
      (
        history { image in
          (0..<100).reduce(image.add(BoltImage.leaf([]))) { child, _ in image.add(BoltImage.branch([child])) }
        }, "levels deep"
      ),
      (sample("key", [put("a", at: 3), put("b", at: 2)]), "out of order"),
      (sample("key", [put("a", at: .max)]), "out of range"),
      (sample("key", [put("a", at: 2, version: .max)]), "inconsistent"),
      (sample("key", [put("", at: 2)]), "inconsistent"),
      (sample("key", [(revision(2), [0x0A, 0x7F])]), "cannot decode"),
      (sample("lease", [(bigEndian(7), message([1: 7, 2: .max]))]), "inconsistent"),
      (sample("auth", [(Array("authEnabled".utf8), [3])]), "malformed"),
      (sample("authUsers", [(Array("root".utf8), message(key: "other", [:]))]), "inconsistent"),
      (sample("meta", [(Array("storageVersion".utf8), Array("3.8.0".utf8))]), "written by etcd 3.8"),
    ]
    for (image, reason) in cases {
      let error = #expect(throws: EtcdSnapshotError.self) { try open(image.bytes).summary() }
      #expect(error?.description.contains(reason) == true, "\(reason): \(error as Any)")
    }
  }

  @Test func `no changed byte or truncation traps`() {
    let intact = sample().bytes
    var refusals = 0
    for offset in intact.indices {
      var changed = intact
      changed[offset] ^= offset.isMultiple(of: 3) ? 0x01 : 0xFF
      for bytes in [changed, Array(intact[..<offset])] {
        do {
          _ = try open(bytes).summary()
        } catch {
          #expect(error is EtcdSnapshotError)
          refusals += 1
        }
      }
    }
    #expect(refusals > intact.count)
  }
}
