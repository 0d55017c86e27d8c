internal import Primitives

/// Objects in the order of their keys' bytes, or of a field's value and then the key, as sorted chunks: a
/// copy is a snapshot that shares all chunks, and a write after it copies one chunk and the list of chunks. A
/// write costs O(chunk + count / chunk).
package struct OrderedObjects: Sendable {
  /// Where an object stands in the order. The field's value is empty where the key alone decides.
  struct Position {
    var field: [UInt8] = []
    var key: [UInt8]
  }

  /// A chunk is split in two when it gets longer.
  private static let longest = 512
  /// How long chunks are made when objects come in order: with room for some more.
  private static let filled = 384

  private let isByField: Bool
  /// No chunk is empty; positions rise over all of them.
  private(set) var chunks: [[CachedObject]] = []
  package private(set) var count = 0

  package init(byField: Bool = false) { isByField = byField }

  /// Where a position is or would be.
  private struct Place {
    var chunk: Int
    var index: Int
    var isThere: Bool
  }

  private func position(of object: CachedObject) -> Position {
    Position(field: isByField ? object.fieldValue ?? [] : [], key: object.key)
  }

  package subscript(_ key: [UInt8]) -> CachedObject? {
    let place = place(of: Position(key: key))
    return place.isThere ? chunks[place.chunk][place.index] : nil
  }

  /// Puts `object` at its position; returns what stood there.
  @discardableResult
  package mutating func put(_ object: CachedObject) -> CachedObject? {
    guard !chunks.isEmpty else {
      chunks = [[object]]
      count = 1
      return nil
    }
    let place = place(of: position(of: object))
    if place.isThere {
      let old = chunks[place.chunk][place.index]
      chunks[place.chunk][place.index] = object
      return old
    }
    chunks[place.chunk].insert(object, at: place.index)
    count += 1
    splitIfLong(place.chunk)
    return nil
  }

  /// Puts an object after all others, which is where it must belong.
  mutating func append(_ object: CachedObject) {
    let last = chunks.count - 1
    if last >= 0, chunks[last].count < Self.filled {
      chunks[last].append(object)
    } else {
      var chunk: [CachedObject] = []
      chunk.reserveCapacity(Self.filled)
      chunk.append(object)
      chunks.append(chunk)
    }
    count += 1
  }

  /// Takes the object at `position` out and returns it.
  @discardableResult
  mutating func remove(at position: Position) -> CachedObject? {
    let place = place(of: position)
    guard place.isThere else { return nil }
    let old = chunks[place.chunk].remove(at: place.index)
    if chunks[place.chunk].isEmpty { chunks.remove(at: place.chunk) }
    count -= 1
    return old
  }

  /// Calls `body` for the objects from `start` on that have its field value and whose keys begin with
  /// `prefix`, until it returns false. The key of `start` must not come before `prefix`.
  func forEach(prefix: [UInt8], from start: Position, _ body: (CachedObject) -> Bool) {
    var place = place(of: start)
    while place.chunk < chunks.count {
      // If the last key of a chunk has the prefix, so have those before it. Reading each would miss the cache.
      let isInside =
        !isByField && chunks[place.chunk].last.map { ByteOrder.begins($0.key, with: prefix) } == true
      for object in chunks[place.chunk][place.index...] {
        if isByField, object.fieldValue != start.field { return }
        guard isInside || ByteOrder.begins(object.key, with: prefix), body(object) else { return }
      }
      place.chunk += 1
      place.index = 0
    }
  }

  /// How many there are from `start` on that have its field value and whose keys begin with `prefix`.
  func count(prefix: [UInt8], from start: Position) -> Int {
    let first = place(of: start)
    var end = Place(chunk: chunks.count, index: 0, isThere: false)
    if let key = ByteOrder.end(of: prefix) { end = place(of: Position(field: start.field, key: key)) }
    guard (first.chunk, first.index) < (end.chunk, end.index) else { return 0 }
    let between = chunks[first.chunk..<end.chunk].reduce(0) { $0 + $1.count }
    return between - first.index + end.index
  }

  private mutating func splitIfLong(_ chunk: Int) {
    guard chunks[chunk].count > Self.longest else { return }
    let upper = Array(chunks[chunk][(Self.longest / 2)...])
    chunks[chunk].removeSubrange((Self.longest / 2)...)
    chunks.insert(upper, at: chunk + 1)
  }

  /// Whether `object` stands before `position`, at it, or after: negative, zero, positive.
  private func compare(_ object: CachedObject, _ position: Position) -> Int {
    if isByField {
      let order = ByteOrder.compare(object.fieldValue ?? [], position.field)
      if order != 0 { return order }
    }
    return ByteOrder.compare(object.key, position.key)
  }

  /// Finds the last chunk whose first object is not after the position, and then the place in it, both by
  /// binary search.
  private func place(of position: Position) -> Place {
    let chunk = max(chunks.partitioningIndex { compare($0[0], position) > 0 } - 1, 0)
    guard chunk < chunks.count else { return Place(chunk: 0, index: 0, isThere: false) }
    let index = chunks[chunk].partitioningIndex { compare($0, position) >= 0 }
    let isThere = index < chunks[chunk].count && compare(chunks[chunk][index], position) == 0
    return Place(chunk: chunk, index: index, isThere: isThere)
  }
}
