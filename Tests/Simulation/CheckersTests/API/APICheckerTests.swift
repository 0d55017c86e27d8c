import Testing

@testable import Checkers

@Suite struct APICheckerTests {
  private typealias Object = APIHistory.Object

  private static let created = Object(name: "a", uid: "u1", revision: 3, value: "v1")
  private static let other = Object(name: "b", uid: "u2", revision: 4, value: "v2")
  private static let updated = Object(name: "a", uid: "u1", revision: 6, value: "v3")
  private static let patched = Object(name: "a", uid: "u1", revision: 8, value: "v4", previous: "v3")
  private static let deleted = Object(name: "a", uid: "u1", revision: 11, value: "v4", previous: "v3")

  /// Operation N takes the time from 10 N to 10 N + 5, and the one watch lags behind them all.
  private var history: APIHistory = {
    let pages = [[Self.updated], [Self.other]].map { APIHistory.Page(revision: 7, objects: $0) }
    let steps: [(APIHistory.Request, APIHistory.Outcome)] = [
      (.create("a", value: "v1"), .object(Self.created)),
      (.create("b", value: "v2"), .object(Self.other)),
      (.update("a", value: "v3", ifRevision: 3), .object(Self.updated)),
      (.list(isConsistent: true), .pages(pages, isComplete: true)),
      (.patch("a", value: "v4"), .unknown),
      (.get("a", isConsistent: true), .object(Self.patched)),
      (.update("a", value: "v5", ifRevision: 6), .failed(.conflict)),
      (.create("a", value: "v6"), .failed(.alreadyExists)),
      (.delete("a", ifRevision: nil), .deleted(uid: "u1")),
      (.get("a", isConsistent: true), .failed(.notFound)),
      (.get("a", isConsistent: false), .object(Self.created)),
    ]
    let events: [(APIHistory.Event.Kind, Object)] = [
      (.added, Self.created), (.added, Self.other), (.modified, Self.updated), (.modified, Self.patched),
      (.deleted, Self.deleted),
    ]
    let operations = zip(Int64(0)..., steps).map { id, step in
      APIHistory.Operation(id: id, invoked: 10 * id, returned: 10 * id + 5, step.0, step.1)
    }
    let watch = APIHistory.Watch(id: 1, after: 2, events: events.map { .init(received: 500, $0.0, $0.1) })
    return APIHistory(start: 2, operations: operations, watches: [watch])
  }()

  /// Each violation's name with the first operation that it names.
  private var found: [String] {
    APIChecker.check(history).map { $0.checker + ($0.operations.first.map { " \($0)" } ?? "") }
  }

  private mutating func append(_ request: APIHistory.Request, _ outcome: APIHistory.Outcome, at time: Int64) {
    let id = Int64(history.operations.count)
    history.operations.append(.init(id: id, invoked: time, returned: time + 1, request, outcome))
  }

  @Test func `a correct history passes`() {
    #expect(found == [])
  }

  // MARK: Writes

  @Test mutating func `a write of unknown outcome may be applied late, or never`() {
    (history.operations[4].invoked, history.operations[4].returned) = (1, 2)
    append(.create("c", value: "v7"), .unknown, at: 1)
    #expect(found == [])
  }

  @Test mutating func `of several unknown deletions, one that can have been applied is chosen`() {
    history.operations[8].outcome = .unknown
    append(.delete("a", ifRevision: 3), .unknown, at: 1)
    append(.delete("a", ifRevision: nil), .unknown, at: 400)
    #expect(found == [])
  }

  @Test mutating func `a patch that is applied twice is found`() {
    let again = Object(name: "a", uid: "u1", revision: 9, value: "v4", previous: "v4")
    history.watches[0].events.insert(.init(received: 500, .modified, again), at: 4)
    #expect(found == ["API.AppliedTwice 4"])
  }

  @Test mutating func `a conflict of a write with itself is found`() {
    history.operations[2].outcome = .failed(.conflict)
    #expect(found == ["API.FailedWrite 2"])
  }

  @Test mutating func `two acknowledgements of one deletion are found`() {
    append(.delete("a", ifRevision: nil), .deleted(uid: "u1"), at: 81)
    #expect(found == ["API.LostWrite 8"])
  }

  @Test mutating func `an acknowledged deletion that did not happen is found`() {
    append(.delete("b", ifRevision: nil), .deleted(uid: "u2"), at: 200)
    #expect(found == ["API.LostWrite 11"])
  }

  @Test mutating func `a change that nobody asked for is found`() {
    history.operations.remove(at: 4)
    #expect(found == ["API.UnknownOrigin 5"])
  }

  @Test mutating func `an update that ignores its resourceVersion is found`() {
    history.operations[2].request = .update("a", value: "v3", ifRevision: 2)
    #expect(found == ["API.Effect 2"])
  }

  @Test mutating func `a patch of an old version is found`() {
    var stale = Self.patched
    stale.previous = "v1"
    history.operations[5].outcome = .object(stale)
    history.watches[0].events[3].object = stale
    #expect(found == ["API.Effect 4"])
  }

  @Test mutating func `two changes at one revision are found`() {
    history.watches[0].events[1].object.value = "v9"
    #expect(found == ["API.Revision 1"])
  }

  @Test mutating func `a write below a revision that was seen before it began is found`() {
    (history.operations[1].invoked, history.operations[1].returned) = (26, 27)
    #expect(found == ["API.RealTime 1"])
  }

  // MARK: Reads

  @Test mutating func `a stale get is found, with the operation that saw more`() {
    append(.get("a", isConsistent: true), .object(Self.created), at: 26)
    #expect(found == ["API.StaleRead 11"])
    #expect(APIChecker.check(history).first?.operations == [11, 2])
  }

  @Test mutating func `a get may miss a concurrent write`() {
    append(.get("a", isConsistent: true), .object(Self.created), at: 24)
    #expect(found == [])
  }

  @Test mutating func `an event makes older reads stale`() {
    for index in 0..<3 { history.watches[0].events[index].received = 22 }
    append(.get("a", isConsistent: true), .object(Self.created), at: 24)
    #expect(found == ["API.StaleRead 11"])
  }

  @Test mutating func `a get that finds nothing makes older reads stale`() {
    history.operations[8].outcome = .unknown
    append(.get("a", isConsistent: true), .object(Self.patched), at: 96)
    #expect(found == ["API.StaleRead 11"])
  }

  @Test mutating func `a later deletion does not excuse a get that finds nothing`() {
    append(.get("a", isConsistent: true), .failed(.notFound), at: 26)
    #expect(found == ["API.StaleRead 11"])
  }

  @Test mutating func `a conflict at the current resourceVersion is found`() {
    history.operations[6].request = .update("a", value: "v5", ifRevision: 8)
    #expect(found == ["API.Failure 6"])
  }

  @Test mutating func `only a consistent list must be fresh`() {
    let old = APIHistory.Outcome.pages([.init(revision: 3, objects: [Self.created])], isComplete: true)
    append(.list(isConsistent: false), old, at: 16)
    append(.list(isConsistent: true), old, at: 16)
    #expect(found == ["API.StaleRead 12"])
  }

  @Test mutating func `a list must be the state at its revision, as far as it was read`() {
    let first = APIHistory.Page(revision: 7, objects: [Self.updated])
    let lists: [APIHistory.Outcome] = [
      .pages([first], isComplete: false),
      .pages([first], isComplete: true),
      .pages([first, .init(revision: 8, objects: [Self.other])], isComplete: true),
      .pages([.init(revision: 7, objects: [Self.patched, Self.other])], isComplete: true),
    ]
    for list in lists { append(.list(isConsistent: false), list, at: 200) }
    #expect(found == ["API.Snapshot 12", "API.Snapshot 13", "API.Snapshot 14"])
  }

  // MARK: Watches

  @Test mutating func `a gap is found`() {
    history.watches[0].events.remove(at: 1)
    #expect(found == ["API.WatchGap 1"])
  }

  @Test mutating func `a bookmark ahead of its events is found`() {
    let bookmark = Object(name: "", uid: "", revision: 5, value: "")
    history.watches.append(.init(id: 2, after: 3, events: [.init(received: 500, .bookmark, bookmark)]))
    #expect(found == ["API.WatchGap 1"])
  }

  @Test mutating func `a repeat is found, within a watch and after it resumes`() {
    let event = history.watches[0].events[1]
    history.watches[0].events.insert(event, at: 1)
    history.watches.append(.init(id: 2, after: 4, events: [event]))
    #expect(found == ["API.WatchRepeat 1", "API.WatchRepeat 1"])
  }

  @Test mutating func `a reordering is found`() {
    history.watches[0].events.swapAt(0, 1)
    #expect(found == ["API.WatchOrder 0"])
  }

  @Test mutating func `a wrong event type is found`() {
    history.watches[0].events[2].kind = .added
    #expect(found == ["API.WatchType 2"])
  }

  @Test mutating func `a history that the watches do not span cannot pass`() {
    history.watches[0].after = 3
    history.watches[0].events.removeFirst()
    #expect(found == ["API.Coverage"])
  }
}
