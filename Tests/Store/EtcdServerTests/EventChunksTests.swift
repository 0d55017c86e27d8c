import Bytes
import Keyspace
import NIOCore
import Testing

@testable import EtcdServer

struct EventChunksTests {
  private static let header = Header(clusterID: 1, memberID: 2, revision: 9, term: 3)

  /// One revision, in which puts and deletions take turns. Every 500th previous value is large.
  private let events = (0..<3000).map { (number: Int) in
    let key = Array("/key/\(number)".utf8)
    let value = SharedBytes([UInt8](repeating: 7, count: number % 500 == 250 ? 100_000 : 500))
    return Event(
      kind: number % 2 == 0 ? .put : .delete,
      keyValue: KeyValue(key: key, value: [], createRevision: 2, modRevision: 9, version: 2, lease: 0),
      revision: Revision(main: 9, sub: Int64(number)),
      previous: KeyValue(key: key, value: value, createRevision: 2, modRevision: 2, version: 1, lease: 0))
  }

  private func response(_ events: [Event], id: Int = 0, withPrevious: Bool = true) -> WatchEvents {
    WatchEvents(watchID: Int64(id), revision: 9, events: EventSelection(events), withPrevious: withPrevious)
  }

  @Test func `the chunks of a response are its bytes`() throws {
    var (encoder, plain) = (WatchEncoder(), WatchEncoder())
    var compacted = events
    compacted[1500].previous = nil
    let responses = [
      response(events), response(events, id: 300), response(events, withPrevious: false), response(compacted),
      response(events.filter { $0.kind == .put }), response([events[250]]),
    ]

    for response in responses {
      let result = encoder.chunked(Self.header, response)
      let chunked = try #require(result)
      var joined = chunked.head
      for chunk in chunked.chunks { joined.writeImmutableBuffer(chunk.bytes) }

      #expect(joined == plain.events(Self.header, response))
    }
    #expect(encoder.chunked(Self.header, response([events[0]])) == nil)
  }

  @Test func `different ranges share their bytes across batches, for as long as any is in use`() {
    var encoder = WatchEncoder()

    var waiting = (0..<40).compactMap { number in
      defer { encoder.endBatch() }
      return encoder.chunked(
        Self.header, response(Array(events[7 * number..<3000 - 11 * number]), id: number))
    }

    let whole = waiting[0].chunks.reduce(0) { $0 + $1.bytes.readableBytes }
    #expect(waiting.count == 40 && encoder.chunks.bytes < 2 * whole)
    waiting = []
    #expect(encoder.chunks.bytes == 0)
  }
}
