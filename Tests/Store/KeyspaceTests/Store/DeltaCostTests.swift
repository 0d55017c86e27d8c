import Bytes
import Testing

@testable import Keyspace

/// No result shows how much memory and time the Delta's structures take, so these tests bound that.
@Suite struct DeltaCostTests {
  @Test func `keys in order take fewer leaves than others, and all are found`() {
    func key(_ number: Int) -> [UInt8] { [7, 7, UInt8(number / 200), 7, 7, 7, UInt8(number % 200)] }

    let leaves = [1, 2999].map { stride in
      var tree = KeyTree()
      for number in 0..<3000 { _ = tree.exchange(key(number * stride % 3000), head: 0) }
      #expect(
        (0..<3000).allSatisfy {
          tree.entry(tree.seek(key($0)))?.key == key($0) && tree.head(of: key($0)) == 0
        })
      #expect((2 * tree.count..<8 * tree.count).contains(tree.table.places.count))
      return tree.leaves.count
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
    let capacity = arena.blocks.reduce(0) { $0 + $1.capacity }
    let location = arena.add(SharedBytes(long))

    #expect(capacity < lengths.reduce(0, +) * 5 / 4 && arena.blocks.count < 20)
    #expect(arena.value(location).sharesStorage(with: SharedBytes(long)))
  }

  @Test(arguments: [(puts: 50, isShared: true), (puts: 1, isShared: false)])
  func `long values stay in their frames, unless those are mostly failed commands`(puts: Int, isShared: Bool)
    throws
  {
    var (arena, writer) = (ByteArena(), ByteWriter())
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
    #expect(arena.retainedBytes <= valueBytes * 9 / 8 + writer.count + 1)
  }

  @Test func `the first of a key's many versions is a few links from any other`() throws {
    let log = try SystemFixture(Array(repeating: .put("a", "v"), count: 256)).store.core.active.log

    let distances = (1..<256).map { start in
      Array(sequence(first: start) { $0 == 0 ? nil : Int(log[$0].jump) }.prefix(99)).count - 1
    }

    #expect(distances.allSatisfy { $0 <= 8 })
  }

  @Test func `keys have different hashes, and are told apart if they do not`() {
    var (table, tags) = (KeyTable(), [UInt64]())

    // Another key takes the hash of each.
    for key: UInt8 in [1, 1, 2, 3] {
      guard case .free(let place, let tag) = table.find([key]) else { continue }
      table.insert([0, UInt8(tags.count)], head: 0, at: place, tag: tag)
      tags.append(tag)
    }

    #expect(tags.count == 4 && Set(tags).count > 1)
  }
}
