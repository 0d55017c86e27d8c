import KubeStorage
import Testing

@testable import WatchCache

@Suite struct ItemMemoryTests {
  /// It has room for three items.
  let memory = ItemMemory(bytes: 4_000)
  let objects: [CachedObject]

  init() {
    let reader = AttributeReader(memory: DerivedMemory(items: memory), attributes: Things.attributes)
    objects = (0..<5).map { number in
      CachedObject(StoredObject(key: [number], value: [1], modRevision: 1, createRevision: 1), reader)
    }
  }

  /// Lists the objects, and returns how many had to be encoded.
  func list(at second: Int, format: Int = 1, count: Int = 5) -> Int {
    var encoded = 0
    for object in objects.prefix(count) {
      let expected = object.key + Array(repeating: UInt8(format), count: 1_000)
      let item = object.listItem(format: format, now: second) {
        encoded += 1
        return expected
      }
      precondition(item == expected)
    }
    return encoded
  }

  @Test func `items are kept from the second of two close lists on, as many as fit`() {
    #expect([0, 30].map { list(at: $0) } == [5, 5])
    #expect(memory.bytes == 0)
    #expect([31, 32, 33].map { list(at: $0) } == [5, 2, 2])
  }

  @Test func `an item that no list uses is dropped, and leaves room for another`() {
    // given three kept items, of which one is used again
    _ = [list(at: 0), list(at: 0), list(at: 20, count: 1)]
    // when
    #expect(memory.dropUnused(now: 30) != nil)
    // then
    #expect([list(at: 30, count: 1), list(at: 30, count: 2), list(at: 30, count: 2)] == [0, 1, 1])
    #expect(memory.dropUnused(now: 60) == nil)
    #expect(memory.bytes == 0)
  }

  @Test func `formats and events do not share or drop each other's bytes`() {
    _ = [list(at: 0, count: 1), list(at: 0, count: 1)]
    #expect(objects[0].encoded(format: 1) { [7] } == [7])
    objects[0].dropDerived()
    #expect([list(at: 0, count: 1), list(at: 0, format: 2, count: 1)] == [0, 1])
    _ = objects[0].encoded(format: 1) { [8] }
    _ = memory.dropUnused(now: 30)
    #expect(objects[0].kept(format: 1) == [8])
  }
}
