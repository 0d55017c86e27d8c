import KubeStorage
import Testing

@testable import WatchCache

@Suite struct OrderedObjectsTests {
  /// The other tests have too few objects for a second chunk.
  @Test(arguments: 0..<2)
  func `they read like a sorted list while chunks are filled, split and emptied`(seed: UInt64) throws {
    var random = SeededRandom(seed)
    let reader = Things.reader(hasIndex: false)
    let all = (1000..<3000).map {
      CachedObject(
        StoredObject(key: Array("/\($0)".utf8), value: [], modRevision: 1, createRevision: 1), reader)
    }
    var objects = OrderedObjects()
    var isPresent = all.indices.map { $0.isMultiple(of: 2) }
    for index in all.indices where isPresent[index] { objects.append(all[index]) }
    for round in 0..<16 {
      let (first, puts) = (Int.random(in: all.indices, using: &random), round.isMultiple(of: 2))
      for index in all.indices[first...].prefix(700).shuffled(using: &random) {
        let old = puts ? objects.put(all[index]) : objects.remove(at: .init(key: all[index].key))
        try #require((old != nil) == isPresent[index])
        isPresent[index] = puts
      }

      #expect(objects.count == isPresent.count { $0 })
      for length in 1...5 {
        let index = Int.random(in: all.indices, using: &random)
        let (start, prefix) = (OrderedObjects.Position(key: all[index].key), Array(all[index].key[..<length]))
        let expected = all.indices[index...].filter { isPresent[$0] }.map { all[$0].key }.prefix {
          $0.starts(with: prefix)
        }
        var found: [[UInt8]] = []
        objects.forEach(prefix: prefix, from: start) {
          found.append($0.key)
          return true
        }
        #expect(found.elementsEqual(expected) && objects.count(prefix: prefix, from: start) == expected.count)
        #expect((objects[start.key] != nil) == isPresent[index])
        if index > 0 { #expect(objects.count(prefix: all[0].key, from: start) == 0) }
      }
    }
  }

  @Test func `chunks are filled to 384 objects, and split above 512`() {
    let reader = Things.reader(hasIndex: false)
    var objects = OrderedObjects()
    for number in 1000..<1385 { objects.append(Things.object("b/\(number)", reader: reader)) }
    for number in 0..<128 { objects.put(Things.object("a/\(number)", reader: reader)) }
    #expect(objects.chunks.map(\.count) == [512, 1])

    objects.put(Things.object("a/last", reader: reader))

    #expect(objects.chunks.map(\.count) == [256, 257, 1])
  }
}
