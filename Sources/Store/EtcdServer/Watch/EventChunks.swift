import Bytes
import HTTP2
import Keyspace
import NIOCore

/// Consecutive events of a response, encoded. It lives as long as a response that has it waits for its client.
final class EventChunk {
  /// An event is one of a kind by its revision. Its size tells whether it has the previous version.
  fileprivate struct Content: Equatable {
    var revision: Revision
    var size: Int
  }

  let bytes: ByteBuffer
  fileprivate let contents: [Content]
  private let hash: UInt64
  private let owner: EventChunks

  fileprivate init(_ bytes: ByteBuffer, contents: [Content], hash: UInt64, owner: EventChunks) {
    self.bytes = bytes
    self.contents = contents
    self.hash = hash
    self.owner = owner
  }

  deinit { owner.chunks[hash] = nil }
}

/// Lets the large responses of one event loop share their bytes.
///
/// A revision must be sent whole, so a stream's buffer does not bound a response. If 1,000 clients watch the deletion
/// of 100 MB with `prev_kv`, copies would take 100 GB. So a response is cut into chunks, and each chunk exists once.
/// Whether a chunk ends after an event depends on that event alone. Watches with different ranges or start revisions
/// therefore differ only in the chunks at their ends, even if they get the events at different times.
final class EventChunks {
  /// The mean size of a chunk of small events. A larger event always ends its chunk.
  static let meanBytes = 16 << 10

  fileprivate struct Entry {
    weak var chunk: EventChunk?
  }

  fileprivate var chunks: [UInt64: Entry] = [:]

  /// The size of all chunks that are in use.
  var bytes: Int { chunks.values.reduce(0) { $0 + ($1.chunk?.bytes.readableBytes ?? 0) } }

  func encode(_ selection: EventSelection, withPrevious: Bool) -> [EventChunk] {
    var result: [EventChunk] = []
    var events: [Event] = []
    var contents: [EventChunk.Content] = []
    var hash: UInt64 = 0
    func endChunk() {
      guard !events.isEmpty else { return }
      result.append(chunk(of: events, contents, hash: hash, withPrevious: withPrevious))
      events.removeAll(keepingCapacity: true)
      contents.removeAll(keepingCapacity: true)
      hash = 0
    }
    for event in selection {
      let size = event.wireSize(withPrevious: withPrevious)
      // A large event stands alone, so that it is shared whatever precedes it.
      if size >= Self.meanBytes { endChunk() }
      // Unlike `Hasher`, this gives the same in every process, so that a simulated run replays.
      let draw = SplitMix64.mixed(SplitMix64.mixed(UInt64(event.revision.main)) ^ UInt64(event.revision.sub))
      events.append(event)
      contents.append(EventChunk.Content(revision: event.revision, size: size))
      hash = SplitMix64.mixed(hash ^ draw ^ UInt64(size))
      if draw % UInt64(Self.meanBytes) < size { endChunk() }
    }
    endChunk()
    return result
  }

  private func chunk(of events: [Event], _ contents: [EventChunk.Content], hash: UInt64, withPrevious: Bool)
    -> EventChunk
  {
    if let known = chunks[hash]?.chunk, known.contents == contents { return known }
    let size = contents.reduce(0) { $0 + WireSize.message($1.size) }
    let bytes = WireWriter.buffer(size: size) { writer in
      for event in events { event.writeField(to: &writer, withPrevious: withPrevious) }
    }
    let chunk = EventChunk(bytes, contents: contents, hash: hash, owner: self)
    chunks[hash] = Entry(chunk: chunk)
    return chunk
  }
}
