import Bytes
import Testing

@testable import Keyspace

@Suite struct DeltaTests {
  @Test func `a tree of keys is in order however they came`() {
    var numbers = SplitMix64(seed: 3)
    var tree = KeyTree()
    var expected: [[UInt8]: Int32] = [:]
    for number in 0..<5000 as Range<Int32> {
      let key = withUnsafeBytes(of: UInt16.random(in: 0..<3000, using: &numbers).bigEndian) { Array($0) }
      let previous = tree.exchange(key, head: number)
      #expect(previous == expected.updateValue(number, forKey: key) ?? -1)
    }
    var place = tree.seek([])
    var found: [[UInt8]] = []
    while let entry = tree.entry(place) {
      #expect(expected[entry.key] == entry.head)
      found.append(entry.key)
      tree.advance(&place)
    }
    #expect(found == expected.keys.sorted { $0.lexicographicallyPrecedes($1) })
    let missing = tree.head(of: [9, 9, 9])
    #expect(missing == -1)
  }

  @Test func `a version in a long chain is found at any revision`() {
    let generation = Generation()
    for main in 1...3000 as ClosedRange<Int64> {
      generation.put([1], [], at: main * 2)
    }
    for at in 0...6002 as ClosedRange<Int64> {
      let index = [UInt8]([1]).withUnsafeBytes {
        generation.newest(of: HashedKey($0), atOrBefore: .end(of: at))
      }
      let found = index.map { generation.log.revision($0).main }
      #expect(found == (at < 2 ? nil : min(at / 2 * 2, 6000)))
    }
  }

  @Test func `the index gets versions by key, and the newest first`() {
    var numbers = SplitMix64(seed: 4)
    let keys = (0..<2000).map { _ in [UInt8(numbers.below(200)), UInt8(numbers.below(3))] }
    let generation = Generation()
    for (index, key) in keys.enumerated() { generation.put(key, [], at: Int64(index + 2)) }

    let order = generation.indexOrder().map(Int.init)

    #expect(
      order == keys.indices.sorted { keys[$0] == keys[$1] ? $0 > $1 : KeyOrder.precedes(keys[$0], keys[$1]) })
  }

  @Test func `values of any length read back as they were added`() {
    var numbers = SplitMix64(seed: 5)
    let source = (0..<80_000).map { _ in UInt8.random(in: 0...255, using: &numbers) }
    let lengths =
      [0, 1, 1023, 1024, 1025, 70_000, 0] + (0..<600).map { _ in Int.random(in: 0..<1200, using: &numbers) }
    let values = lengths.enumerated().map { Array(source[$0..<$0 + $1]) }
    var arena = ByteArena()

    let locations = values.map { arena.add(SharedBytes($0)) }

    let isEqual =
      locations.map { arena.value($0).array } == values
      && locations.map { arena.withBytes($0) { Array($0) } } == values
    #expect(isEqual)
  }

  /// The keys take turns. `mebibytes` is the generation's size when it becomes due.
  @Test(arguments: [
    (keys: 10_000, valueBytes: 8192, limit: 64, mebibytes: 16),
    (keys: 100, valueBytes: 1000, limit: 64, mebibytes: 16),
    (keys: 10_000, valueBytes: 8192, limit: 4, mebibytes: 1),
  ])
  func `a checkpoint is due at a quarter of the limit`(
    keys: Int, valueBytes: Int, limit: Int, mebibytes: Int
  ) {
    let generation = Generation()
    let value = [UInt8](repeating: 1, count: valueBytes)
    while !generation.isDue(limit: limit << 20) {
      let key = generation.log.count % keys
      generation.put([UInt8(key >> 8), UInt8(key & 255)], value, at: Int64(generation.log.count + 2))
    }
    #expect(generation.bytes >> 20 == mebibytes)
  }
}

extension Generation {
  fileprivate func put(_ key: [UInt8], _ value: [UInt8], at main: Int64) {
    let info = VersionInfo(
      key: key, revision: Revision(main: main), createRevision: 2, version: 1, lease: 0,
      valueLength: value.count,
      isDeletion: false)
    append(info, value: SharedBytes(value))
  }
}
