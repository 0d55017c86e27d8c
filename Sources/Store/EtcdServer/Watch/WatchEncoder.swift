import Bytes
import HTTP2
package import Keyspace
package import NIOCore

/// Writes `WatchResponse`s. Watches of one range get the same events one after the other, so within one batch of
/// outputs a response takes the bytes of its events from the one before, if they are the same. Large responses share
/// them without a copy.
package struct WatchEncoder {
  /// A response that is the concatenation of `head` and `chunks`.
  struct ChunkedResponse {
    var head: ByteBuffer
    var chunks: [EventChunk]
  }

  private struct Encoded {
    var header: Header
    var events: WatchEvents
    var message: ByteBuffer
    /// Where the events begin in `message`.
    var headSize: Int
  }

  let chunks = EventChunks()
  private var last: Encoded?
  /// The batch's last few large responses. Watches with and without `prev_kv` or filters take turns.
  private var recent: [(events: WatchEvents, chunks: [EventChunk])] = []
  private static let maxRecent = 8

  package init() {}

  /// To be called between batches: what is shared lives no longer than what it was made for.
  package mutating func endBatch() {
    last = nil
    if !recent.isEmpty { recent = [] }
  }

  package static func created(_ header: Header, watchID: Int64) -> ByteBuffer {
    control(header, watchID: watchID, created: true)
  }

  package static func refused(_ header: Header, reason: String) -> ByteBuffer {
    control(header, watchID: -1, created: true, cancelled: true, reason: reason)
  }

  package static func cancelled(_ header: Header, watchID: Int64) -> ByteBuffer {
    control(header, watchID: watchID, cancelled: true)
  }

  package static func compacted(_ header: Header, watchID: Int64, compactRevision: Int64) -> ByteBuffer {
    control(header, watchID: watchID, cancelled: true, compactRevision: compactRevision)
  }

  package static func ended(_ header: Header, watchID: Int64, reason: String) -> ByteBuffer {
    control(header, watchID: watchID, cancelled: true, reason: reason)
  }

  package static func progress(_ header: Header, watchID: Int64) -> ByteBuffer {
    control(header, watchID: watchID)
  }

  private static func control(
    _ header: Header, watchID: Int64, created: Bool = false, cancelled: Bool = false,
    compactRevision: Int64 = 0, reason: String = ""
  ) -> ByteBuffer {
    let reason = Array(reason.utf8)
    let size =
      WireSize.message(header.size) + WireSize.field(watchID) + WireSize.field(created)
      + WireSize.field(cancelled) + WireSize.field(compactRevision) + WireSize.field(reason)
    return WireWriter.buffer(size: size) { writer in
      header.write(to: &writer)
      writer.field(0x10, watchID)
      writer.field(0x18, created)
      writer.field(0x20, cancelled)
      writer.field(0x28, compactRevision)
      writer.field(0x32, reason)
    }
  }

  /// Returns nil if the response is small, and better sent in one piece.
  mutating func chunked(_ header: Header, _ events: WatchEvents) -> ChunkedResponse? {
    if last?.events.hasSameEvents(as: events) == true { return nil }
    var encoded = recent.last { $0.events.hasSameEvents(as: events) }?.chunks
    if encoded == nil, events.isLarge {
      let new = chunks.encode(events.events, withPrevious: events.withPrevious)
      recent = recent.suffix(Self.maxRecent - 1) + [(events, new)]
      encoded = new
    }
    guard let encoded else { return nil }
    let head = WireWriter.buffer(size: events.headSize(header)) { events.writeHead(header, to: &$0) }
    return ChunkedResponse(head: head, chunks: encoded)
  }

  package mutating func events(_ header: Header, _ events: WatchEvents) -> ByteBuffer {
    let headSize = events.headSize(header)
    if let last, last.events.hasSameEvents(as: events) {
      if last.header == header, last.events.watchID == events.watchID,
        last.events.isFragment == events.isFragment
      {
        return last.message
      }
      return WireWriter.buffer(size: headSize + last.message.readableBytes - last.headSize) { writer in
        events.writeHead(header, to: &writer)
        last.message.withUnsafeReadableBytes {
          writer.raw(UnsafeRawBufferPointer(rebasing: $0[last.headSize...]))
        }
      }
    }
    let withPrevious = events.withPrevious
    let size = events.events.reduce(headSize) {
      $0 + WireSize.message($1.wireSize(withPrevious: withPrevious))
    }
    let message = WireWriter.buffer(size: size) { writer in
      events.writeHead(header, to: &writer)
      for event in events.events { event.writeField(to: &writer, withPrevious: withPrevious) }
    }
    last = Encoded(header: header, events: events, message: message, headSize: headSize)
    return message
  }
}

extension WatchEvents {
  fileprivate func hasSameEvents(as other: WatchEvents) -> Bool {
    withPrevious == other.withPrevious && events.isIdentical(to: other.events)
  }

  fileprivate var isLarge: Bool {
    var size = 0
    return events.contains { event in
      size += event.keyValue.key.count + event.keyValue.value.count + 16
      if withPrevious, let previous = event.previous { size += previous.key.count + previous.value.count }
      return size >= 2 * EventChunks.meanBytes
    }
  }

  /// The size of the fields before the events.
  fileprivate func headSize(_ header: Header) -> Int {
    WireSize.message(header.size) + WireSize.field(watchID) + WireSize.field(isFragment)
  }

  fileprivate func writeHead(_ header: Header, to writer: inout WireWriter) {
    header.write(to: &writer)
    writer.field(0x10, watchID)
    writer.field(0x38, isFragment)
  }
}

extension Event {
  /// Writes it as an element of `WatchResponse.events`.
  func writeField(to writer: inout WireWriter, withPrevious: Bool) {
    writer.message(0x5A, size: wireSize(withPrevious: withPrevious))
    write(to: &writer, withPrevious: withPrevious)
  }
}
