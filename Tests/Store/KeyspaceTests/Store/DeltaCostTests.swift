import Bytes
import Testing

@testable import Keyspace

/// No result shows how much memory and time the Delta's structures take, so these tests bound that.
@Suite struct DeltaCostTests {
  @Test func `keys in order take fewer leaves than others, and all are found`() {
    func key(_ number: Int) -> [UInt8] { [7, 7, UInt8(number / 200), 7, 7, 7, UInt8(number % 200)] }

    let leaves = [1, 2999].map { stride in
      var tree = KeyTree()
      for number in 0..<3000 { tree.exchange(key(number * stride % 3000), head: 0) }
      let areFound = (0..<3000).allSatisfy {
        tree.entry(tree.seek(key($0)))?.key == key($0) && tree.head(of: key($0)) == 0
      }
      let places = tree.table.placeCount
      #expect(areFound && (2 * 3000..<8 * 3000).contains(places))
      return tree.leafCount
    }

    #expect(3 * leaves[0] < 2 * leaves[1] && leaves[1] < 3000 / 16)
  }

  @Test func `a lease alone makes a generation worth a checkpoint`() {
    let generations = [Generation(), Generation(), Generation()]

    generations[1].remove(1)
    generations[2].detach(Revision(main: 2), from: 1)

    #expect(generations.map(\.isEmpty) == [true, false, false])
  }

  @Test func `short values waste little of their blocks, and long ones are not copied`() {
    var arena = ByteArena()
    let (long, lengths) = ([UInt8](repeating: 1, count: 4096), Array(0..<1000))

    for length in lengths { _ = arena.add(SharedBytes(Array(long[..<length]))) }
    let capacity = arena.packedBytes
    let location = arena.add(SharedBytes(long))

    let value = arena.value(location)
    #expect(capacity < lengths.reduce(0, +) * 5 / 4)
    #expect(value.sharesStorage(with: SharedBytes(long)))
  }

  @Test(arguments: [(puts: 50, isShared: true), (puts: 1, isShared: false)])
  func `long values stay in their frames, unless those are mostly failed commands`(puts: Int, isShared: Bool)
    throws
  {
    var arena = ByteArena()
    var writer = ByteWriter()
    for _ in 0..<50 { writer.prefixed([UInt8](repeating: 7, count: 2000)) }
    var (sharing, valueBytes) = (0, 0)

    for number in UInt8(0)..<100 {
      var frame = ByteReader(writer.bytes + [number])
      for _ in 0..<puts {
        let value = try frame.prefixedShared()
        let location = arena.add(value)
        sharing += arena.value(location).sharesStorage(with: value) ? 1 : 0
        valueBytes += value.count
      }
    }

    #expect(isShared ? sharing == 100 * puts : sharing == 1)
    let retainedBytes = arena.retainedBytes
    #expect(retainedBytes <= valueBytes * 9 / 8 + writer.count + 1)
  }

  @Test func `the first of a key's many versions is a few links from any other`() throws {
    let generation = try SystemFixture(Array(repeating: .put("a", "v"), count: 256)).store.core.active

    let distances = (1..<256).map { start in
      Array(sequence(first: start) { $0 == 0 ? nil : Int(generation.log[$0].jump) }.prefix(99)).count - 1
    }

    #expect(distances.allSatisfy { $0 <= 8 })
  }

  @Test func `keys have different hashes, and are told apart if they do not`() {
    let keys: [[UInt8]] = [[1], [2], [3]]
    var table = KeyTable()

    for (head, key) in zip(Int32(0)..., keys) {
      key.withUnsafeBytes { bytes in
        let colliding = HashedKey(bytes, hash: 7)
        if case .free(let place) = table.find(colliding) { table.insert(colliding, head: head, at: place) }
      }
    }

    let heads = (keys + [[4]]).map { $0.withUnsafeBytes { table.head(table.find(HashedKey($0, hash: 7))) } }
    #expect(heads == [0, 1, 2, -1])
    #expect(Set(keys.map { $0.withUnsafeBytes { HashedKey($0).hash } }).count > 1)
  }
}
