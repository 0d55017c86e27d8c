import Bytes
import Testing

@testable import KubeStorage

@Suite struct WatchPositionTests {
  @Test(arguments: 0..<20)
  func `each revision comes once, complete and in order, however streams break and split it`(seed: UInt64)
    throws
  {
    var random = SplitMix64(seed: seed)
    let history = (Int64(2)...30).flatMap { revision in
      (0..<Int.random(in: 0...3, using: &random)).map {
        StoredObject(key: key("\(revision)/\($0)"), value: [], modRevision: revision, createRevision: 1)
      }
    }
    var position = WatchPosition(after: 1)
    var seen: [[UInt8]] = []
    for watchID in Int64(0)...5 {
      position.reopen()
      #expect(!position.isLive)
      let responses = stream(watchID, history.filter { $0.modRevision >= position.next }, &random)
      // Only the last stream does not break.
      for response in responses.prefix(watchID == 5 ? .max : Int.random(in: 0...8, using: &random)) {
        let before = position.next
        switch position.received(response) {
        case .changes(let changes, let revision):
          seen += changes.map(\.object.key)
          #expect(revision == changes.last?.object.modRevision)
        case .progress(let revision, _):
          let isNews = position.reached(revision)
          #expect(isNews && position.next == revision + 1)
        case .compacted, .ended: Issue.record("the end of another watch has ended this one")
        case nil: break
        }
        try #require(position.isLive && position.next >= before)
        try #require(seen == history.prefix { $0.modRevision < position.next }.map(\.key))
      }
    }
    #expect(seen == history.map(\.key))
  }

  /// What a member may send: the changes in any fragments, stale progress, and responses to another watch.
  private func stream(_ watchID: Int64, _ objects: [StoredObject], _ random: inout SplitMix64)
    -> [WatchResponse]
  {
    var responses: [WatchResponse] = []
    func send(_ id: Int64, _ fill: (inout WatchResponse) -> Void) {
      var response = WatchResponse()
      response.watchID = id
      fill(&response)
      responses.append(response)
    }
    send(watchID) { $0.isCreated = true }
    var rest = objects[...]
    while let next = rest.first?.modRevision {
      switch Int.random(in: 0..<5, using: &random) {
      case 0:
        send(Bool.random(using: &random) ? -1 : watchID) {
          $0.revision = next - .random(in: 1...3, using: &random)
        }
      case 1: send(watchID + 100) { ($0.revision, $0.isCancelled) = (1000, .random(using: &random)) }
      default:
        let part = rest.prefix(Int.random(in: 1...4, using: &random))
        rest.removeFirst(part.count)
        send(watchID) {
          $0.changes = part.map { StoredChange(kind: .put, object: $0) }
          $0.isFragment = rest.first?.modRevision == part.last?.modRevision
        }
      }
    }
    return responses
  }

  @Test(arguments: [(4, true), (-1, true), (5, false)] as [(Int64, Bool)])
  func `progress and ends count only if they name this watch or all`(id: Int64, counts: Bool) {
    var position = WatchPosition(after: 10)
    func isHeard(_ id: Int64, _ fill: (inout WatchResponse) -> Void) -> Bool {
      var response = WatchResponse()
      (response.watchID, response.revision) = (id, 10)
      fill(&response)
      return position.received(response) != nil
    }
    for created: Int64 in [4, 5] { #expect(!isHeard(created) { $0.isCreated = true }) }

    let heard = [
      isHeard(id) { _ in }, isHeard(id) { $0.isCancelled = true }, isHeard(id) { $0.isFragment = true },
    ]

    #expect(heard == [counts, counts, false])
  }
}
