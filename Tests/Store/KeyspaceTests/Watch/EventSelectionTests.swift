import Testing

@testable import Keyspace

@Suite struct EventSelectionTests {
  @Test(arguments: [1, 10, 50, 99, 100])
  func `a set of places gives back what was appended`(density: Int) {
    var random = SeededGenerator(seed: 1)
    let places = (0..<1000).filter { _ in random.chance(density) }
    var set = PlaceSet()

    for place in places { set.append(place) }

    #expect(Array(set) == places && set.count == places.count)
    #expect(Array(set.below(500)) == places.filter { $0 < 500 })
  }

  @Test func `watches of different parts of a batch hold no copies of its events`() throws {
    var limits = WatchLimits()
    limits.fragmentBytes = 1000
    var world = WatchWorld(limits: limits)
    for number in 0..<10 {
      var request = WatchRequest(range: KeyRange(start: bytes("\(number)"), end: .unbounded))
      (request.skipsDeletes, request.allowsFragments) = (number % 2 == 0, number % 3 == 0)
      world.create(WatchStreamID(number), request)
    }
    for number in 100..<200 {
      try world.put("\(number % 10)")
      try world.apply(.delete(DeleteRequest(range: .key("\(number % 10)"))))
    }

    world.publish()

    var arrays: Set<UnsafePointer<Event>?> = []
    for case .events(_, let response) in world.outputs {
      response.events.batch.withUnsafeBufferPointer { _ = arrays.insert($0.baseAddress) }
    }
    let promises = WatchPromises(history: world.history, revision: world.shard.revision, compactRevision: -1)
    #expect(arrays.count == 1 && world.all.flatMap(promises.check) == [])
  }
}
