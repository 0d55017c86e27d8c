/// Some of a batch's events, in order. It refers to the batch, so that a thousand watches of a large deletion do not
/// each hold a copy of its events.
package struct EventSelection: Sequence, Sendable {
  let batch: [Event]
  let places: PlaceSet

  init(_ places: PlaceSet, of batch: [Event]) {
    self.batch = batch
    self.places = places
  }

  /// Selects all of `events`.
  package init(_ events: [Event]) {
    self.init(PlaceSet(events.indices), of: events)
  }

  package var count: Int { places.count }

  /// Returns true if both select the same places of the same array. It does not look at the events.
  package func isIdentical(to other: EventSelection) -> Bool {
    places == other.places
      && batch.withUnsafeBufferPointer { own in
        other.batch.withUnsafeBufferPointer { own.baseAddress == $0.baseAddress }
      }
  }

  package func makeIterator() -> Iterator { Iterator(batch: batch, places: places.makeIterator()) }

  package struct Iterator: IteratorProtocol {
    let batch: [Event]
    var places: PlaceSet.Iterator

    package mutating func next() -> Event? {
      guard let place = places.next() else { return nil }
      return batch[place]
    }
  }
}

/// Ascending places in a batch of events.
///
/// Those that follow each other from the first on are mostly all, and need no allocation. The others, as between
/// filtered events, take a bit each.
struct PlaceSet: Sequence, Equatable, Sendable {
  /// The places `base + n` for each bit `n` that is set.
  struct Word: Equatable, Sendable {
    var base: Int
    var bits: UInt64
  }

  private var run: Range<Int>
  private var words: [Word] = []
  private(set) var count: Int

  init(_ run: Range<Int> = 0..<0) {
    self.run = run
    count = run.count
  }

  /// `place` is above all that it has.
  mutating func append(_ place: Int) {
    count += 1
    if count == 1 {
      run = place..<place + 1
    } else if place == run.upperBound {
      run = run.lowerBound..<place + 1
    } else if let base = words.last?.base, place - base < UInt64.bitWidth {
      words[words.count - 1].bits |= 1 << (place - base)
    } else {
      words.append(Word(base: place, bits: 1))
    }
  }

  func below(_ end: Int) -> PlaceSet {
    var kept = PlaceSet()
    for place in self where place < end { kept.append(place) }
    return kept
  }

  func makeIterator() -> Iterator { Iterator(run: run, words: words) }

  struct Iterator: IteratorProtocol {
    private var place: Int
    private let runEnd: Int
    private let words: [Word]
    private var nextWord = 0
    /// What is left of the last word that was taken.
    private var word = Word(base: 0, bits: 0)

    init(run: Range<Int>, words: [Word]) {
      (place, runEnd, self.words) = (run.lowerBound, run.upperBound, words)
    }

    mutating func next() -> Int? {
      if place < runEnd {
        place += 1
        return place - 1
      }
      if word.bits == 0 {
        guard nextWord < words.count else { return nil }
        word = words[nextWord]
        nextWord += 1
      }
      defer { word.bits &= word.bits - 1 }
      return word.base + word.bits.trailingZeroBitCount
    }
  }
}
