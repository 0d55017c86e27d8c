import Bytes
import Testing

@testable import Keyspace

/// No result shows how the Delta's structures are laid out, but their speed and memory depend on it.
@Suite struct DeltaLayoutTests {
  @Test(arguments: [(1, [127, 127, 46]), (299, [108, 64, 64, 64])])
  func `leaves are full if keys come in order, and are halved otherwise`(stride: Int, sizes: [Int]) throws {
    func key(_ number: Int) -> [UInt8] { [7, 7, UInt8(number / 200), 7, 7, 7, UInt8(number % 200)] }
    var tree = KeyTree()

    for number in 0..<300 {
      _ = tree.exchange(key((number * stride + (stride == 1 ? 0 : 299)) % 300), head: 0)
      try #require(tree.table.places.count == [64, 128, 256, 512, 1024].first { $0 >= 2 * tree.count })
    }

    #expect(tree.leaves.map(\.slots.count) == sizes)
    #expect(tree.leaves.map(\.shared) == (stride == 1 ? [0, 2, 0] : [0, 6, 2, 0]))
    #expect(
      (0..<300).allSatisfy { tree.entry(tree.seek(key($0)))?.key == key($0) && tree.head(of: key($0)) == 0 })
    #expect([UInt8]([1, 2, 3, 4]).withUnsafeBytes { KeyTree.Leaf.digits(of: $0, after: 1) } == 0x0203_0400)
  }

  @Test func `a lease alone makes a generation worth a checkpoint`() {
    let generations = [Generation(), Generation(), Generation()]

    generations[1].remove(1)
    generations[2].detach(Revision(main: 2), from: 1)

    #expect(generations.map(\.isEmpty) == [true, false, false])
  }

  @Test func `values of up to a KiB share blocks, and longer ones are not copied`() {
    var arena = ByteArena()
    let long = [UInt8](repeating: 1, count: 1025)

    _ = arena.add([])
    let location = arena.add(SharedBytes(long))
    let read = arena.value(location)
    for count in Array(repeating: 1024, count: 63) + [960, 1] {
      _ = arena.add(SharedBytes(Array(long[..<count])))
    }

    #expect(arena.blocks.map(\.count) == [0, 65_472, 1] && arena.blocks[2].capacity >= 65_472)
    #expect(read.withUnsafeBytes(\.baseAddress) == long.withUnsafeBytes(\.baseAddress))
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

  @Test func `a version links to the one at its depth without the lowest bit`() throws {
    let fixture = try SystemFixture(Array(repeating: .put("a", "v"), count: 17))

    let jumps = (1..<17).map { Int(fixture.store.core.active.log[$0].jump) }

    #expect(jumps == (1..<17).map { $0 & ($0 - 1) })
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
