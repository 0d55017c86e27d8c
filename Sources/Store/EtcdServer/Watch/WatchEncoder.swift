import Bytes
import HTTP2
package import Keyspace
package import NIOCore

/// Writes `WatchResponse`s. Watches of one range get the same events one after the other, so within one batch of
/// outputs a response takes the bytes of its events from the one before, if they are the same.
package struct WatchEncoder {
  private struct Encoded {
    var header: Header
    var events: WatchEvents
    var message: ByteBuffer
    /// Where the events begin in `message`.
    var headSize: Int
  }

  private var last: Encoded?

  package init() {}

  /// To be called between batches: what is shared lives no longer than what it was made for.
  package mutating func endBatch() {
    last = nil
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

  package mutating func events(_ header: Header, _ events: WatchEvents) -> ByteBuffer {
    let headSize =
      WireSize.message(header.size) + WireSize.field(events.watchID) + WireSize.field(events.isFragment)
    func writeHead(_ writer: inout WireWriter) {
      header.write(to: &writer)
      writer.field(0x10, events.watchID)
      writer.field(0x38, events.isFragment)
    }
    if let last, last.events.hasSameEvents(as: events) {
      if last.header == header, last.events.watchID == events.watchID,
        last.events.isFragment == events.isFragment
      {
        return last.message
      }
      return WireWriter.buffer(size: headSize + last.message.readableBytes - last.headSize) { writer in
        writeHead(&writer)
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
      writeHead(&writer)
      for event in events.events {
        writer.message(0x5A, size: event.wireSize(withPrevious: withPrevious))
        event.write(to: &writer, withPrevious: withPrevious)
      }
    }
    last = Encoded(header: header, events: events, message: message, headSize: headSize)
    return message
  }
}

extension WatchEvents {
  /// An event is one of a kind by its revision.
  fileprivate func hasSameEvents(as other: WatchEvents) -> Bool {
    withPrevious == other.withPrevious && events.count == other.events.count
      && events.indices.allSatisfy { events[$0].revision == other.events[$0].revision }
  }
}
