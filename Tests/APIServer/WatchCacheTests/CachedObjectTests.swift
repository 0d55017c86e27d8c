import KubeStorage
import TestSupport
import Testing

@testable import WatchCache

@Suite struct CachedObjectTests {
  private let runtime = VirtualRuntime()
  private let reads = Recorder<Void>()
  private let memory: DerivedMemory
  /// Each takes 214 bytes.
  private let objects: [CachedObject]

  init() {
    memory = DerivedMemory(bytes: 3000, items: ItemMemory(bytes: 1000, clock: SecondsClock(runtime)))
    let reader = AttributeReader(
      indexedPath: "node", memory: memory,
      attributes: { [reads] in
        reads.add(())
        return Things.attributes($0)
      }, indexedAttributes: Things.attributes)
    objects = (0..<4).map { Things.object("a/\($0)", "x|n", reader: reader) }
  }

  private var kept: [Int] { objects.indices.filter { objects[$0].kept(format: 1) != nil } }

  private func encode(_ index: Int) {
    _ = objects[index].encoded(format: 1) { Array(repeating: 0, count: 786) }
  }

  @Test func `attributes are decoded for each list, once for all watchers, and not for the indexed field`() {
    let (object, selection) = (objects[0], Selection(Things.scope(label: "x")))
    #expect(object.field("node") == Array("n".utf8) && reads.values.isEmpty)
    #expect(object.field("other") == [] && selection.admits(object) && memory.bytes == 0)

    for isShared in [true, true, false] { #expect(selection.admits(object, isShared: isShared)) }

    #expect(reads.values.count == 3 && memory.bytes == 814 && object != objects[1])
  }

  @Test func `of two callers that encode at once, only the first result is kept and charged`() {
    let object = objects[0]

    let event = object.encoded(format: 1) { object.encoded(format: 1) { [1] } + [2] }
    _ = object.listItem(format: 1, now: 0) { [3] }
    _ = object.listItem(format: 1, now: 0) { object.listItem(format: 1, now: 0) { [3] } }

    #expect(event == [1] && memory.bytes == 215 && memory.items.bytes == 215)
    #expect(
      (try? object.encoded(format: 1) { throw CancellationError() }) == [1] && object.kept(format: 2) == nil)
  }

  @Test func `encoded forms have one limit, and go oldest first`() {
    for index in objects.indices { encode(index) }

    #expect(kept == [1, 2, 3] && memory.bytes == 3000)
  }

  @Test func `encoded forms go after 30 seconds, at most every ten`() {
    for (index, pause) in [1, 24, 0].enumerated() {
      encode(index)
      runtime.time.advance(by: .seconds(pause))
    }

    let counts = [29, 30, 39, 40, 54, 55].map { (second: Int) in
      runtime.time.advance(by: .seconds(second) - runtime.time.elapsed)
      return kept.count
    }

    #expect(counts == [3, 2, 2, 1, 1, 0] && memory.bytes == 0 && runtime.time.timers == [])
  }

  @Test func `items may fill their memory, and each format goes by itself when it is unused`() {
    func item(_ format: Int, at now: Int) -> UInt8 {
      objects[0].listItem(format: format, now: now) { Array(repeating: UInt8(now), count: 286) }[0]
    }
    _ = [item(1, at: 0), item(1, at: 0), item(2, at: 5)]
    #expect(memory.items.bytes == 1000)

    runtime.time.advance(by: .seconds(30))
    #expect(memory.items.bytes == 500 && item(2, at: 30) == 5)
    runtime.time.advance(by: .seconds(30))
    #expect(memory.items.bytes == 0 && runtime.time.timers == [])
  }

  @Test func `bytes are copied only if their buffer is much too large`() {
    for count in 860...900 {
      var value = [UInt8](repeating: 0, count: 1000)
      value.removeLast(1000 - count)

      let object = CachedObject(
        StoredObject(key: [], value: value, modRevision: 1, createRevision: 1), Things.reader(hasIndex: false)
      )

      let isTooLarge = value.capacity - count > 64 + count / 16
      #expect((object.value.capacity < value.capacity) == isTooLarge)
    }
  }
}
