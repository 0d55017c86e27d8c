internal import ConversionWebhooks
internal import HTTP
internal import KubeObject
internal import KubeStorage
internal import MetricTypes
internal import NIOCore
internal import WatchCache

/// Events in a watcher's form. An event that many watchers take in one form is encoded once, and kept with
/// its object.
struct CachedEvents: Sendable {
  private var writer: EventWriter
  /// nil for forms that differ from one watcher to the next, as tables with their ages.
  private let format: Int?

  init(_ writer: EventWriter) {
    self.writer = writer
    self.format = writer.sharedFormat
  }

  mutating func frame(_ event: CacheEvent) -> [UInt8] {
    switch event {
    case .added(let object): return frame(.added, object, object.modRevision)
    case .modified(let object), .replaced(_, let object): return frame(.modified, object, object.modRevision)
    case .deleted(let object, let revision): return frame(.deleted, object, revision)
    case .bookmark(let revision, let endsInitialEvents):
      return (try? writer.bookmark(revision, endsInitialEvents: endsInitialEvents)) ?? []
    }
  }

  mutating func frames(_ batch: [CacheEvent]) -> [UInt8] {
    // One alone is sent as it is kept for all who watch.
    var bytes = batch.first.map { frame($0) } ?? []
    for event in batch.dropFirst() { bytes += frame(event) }
    return bytes
  }

  /// Returns nil for tables, which depend on the events before them, and for a writer that is not the connection.
  func outlet(to out: any WebWriter, counting sent: Counter) -> EventOutlet? {
    guard let format, let out = out as? any LoopWriter else { return nil }
    return EventOutlet(
      on: out.loop, format: format,
      encode: { batch in
        var events = self
        return ByteBuffer(bytes: events.frames(batch))
      },
      hasRoom: { out.hasRoom },
      send: { bytes, count in
        sent.add(UInt64(count))
        out.writeNow(bytes)
      })
  }

  /// Frames events whose objects a webhook converts.
  mutating func frames(_ batch: [CacheEvent], _ view: ConvertedView) async throws(APIStatus) -> [UInt8] {
    var bytes: [UInt8] = []
    for (event, object) in try await view.events(batch) {
      switch (event, object) {
      case (.added, let object?): bytes += try writer.event(.added, object)
      case (.modified, let object?): bytes += try writer.event(.modified, object)
      case (.deleted(_, let revision), var object?):
        object.set("metadata", "resourceVersion", to: .string(String(revision)))
        bytes += try writer.event(.deleted, object)
      default: bytes += frame(event)
      }
    }
    return bytes
  }

  private mutating func frame(_ kind: EventWriter.Kind, _ object: CachedObject, _ revision: Int64) -> [UInt8]
  {
    var stored: StoredObject {
      StoredObject(
        key: object.key, value: object.value, modRevision: revision, createRevision: object.createRevision)
    }
    let key = { String(decoding: object.key, as: UTF8.self) }
    do throws(APIStatus) {
      guard let format else { return try writer.event(kind, stored, key: key()) }
      return try object.encoded(format: format * 4 + kind.number) { () throws(APIStatus) in
        try writer.event(kind, stored, key: key())
      }
    } catch {
      // An object that can't be read ends no watch.
      return (try? writer.unreadable(kind, key: key(), revision: revision, why: error.message)) ?? []
    }
  }

  func error(_ status: APIStatus) -> [UInt8] { writer.error(status) }
}

extension EventWriter.Kind {
  var number: Int {
    switch self {
    case .added: 0
    case .modified: 1
    case .deleted: 2
    case .bookmark, .error: 3
    }
  }
}
