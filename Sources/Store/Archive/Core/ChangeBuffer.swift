internal import Bytes

/// Gathers the responses of a watch of all keys. It looks at two numbers in each event, and decodes nothing else.
///
/// Invariant: `bytes[..<completeCount]` has every event of the revisions `first...last`, once and in order.
struct ChangeBuffer: Sendable {
  /// Why a watch cannot go on.
  enum Ending: Equatable, Sendable {
    /// The store keeps the history meanwhile.
    case full
    /// The store cannot deliver the revisions up to this one.
    case lost(through: Int64)
    case failed(String)
  }

  private struct Response {
    var clusterID: UInt64 = 0
    var revision: Int64 = 0
    var compactRevision: Int64 = 0
    var isCanceled = false
    var isFragment = false
    var hasEvents = false
    var reason = ""
  }

  static let segmentBytes = 4 << 20
  static let maxBytes = 3 * segmentBytes

  private let clusterID: UInt64
  private var bytes: [UInt8] = []
  private var leases: Set<Int64> = []
  /// The revision of the last event, also of a fragment.
  private var seen: Int64
  private(set) var completeCount = 0
  private(set) var first: Int64
  private(set) var last: Int64

  init(clusterID: UInt64, after revision: Int64) {
    self.clusterID = clusterID
    (first, last, seen) = (revision + 1, revision, revision)
  }

  /// Drops an incomplete response, and returns the revision at which a new watch starts.
  mutating func resume() -> Int64 {
    bytes.removeLast(bytes.count - completeCount)
    seen = last
    return last + 1
  }

  /// After an ending, `resume` must come next.
  mutating func receive(_ message: UnsafeRawBufferPointer) -> Ending? {
    guard let response = try? scan(WireReader(message)) else {
      return .failed("the store has sent a malformed response, or events out of order")
    }
    guard response.clusterID == clusterID else { return .failed("the store has another cluster ID now") }
    if response.isCanceled {
      if (1..<Int64.max).contains(response.compactRevision) {
        return .lost(through: max(response.compactRevision, last))
      }
      // One revision was too large to be read from the history.
      let isTooLarge =
        response.reason.contains("response limit") && (last..<Int64.max).contains(response.revision)
      return isTooLarge ? .lost(through: response.revision) : .failed(response.reason)
    }
    guard response.hasEvents else { return nil }
    // Doubling would copy a busy store's segments several times. Pages that stay unused cost nothing.
    if bytes.count > Self.segmentBytes / 32 { bytes.reserveCapacity(Self.segmentBytes * 7 / 4) }
    bytes.append(contentsOf: message.bindMemory(to: UInt8.self))
    if bytes.count > ChangeSegment.maxBytes / 2 { return .lost(through: seen) }
    if !response.isFragment { (completeCount, last) = (bytes.count, seen) }
    return completeCount >= Self.maxBytes ? .full : nil
  }

  /// Removes the complete revisions, of which there must be some.
  mutating func take() -> (revisions: ClosedRange<Int64>, responses: [UInt8], leases: Set<Int64>) {
    let rest = Array(bytes[completeCount...])
    bytes.removeLast(rest.count)
    defer { (bytes, completeCount, first, leases) = (rest, 0, last + 1, rest.isEmpty ? [] : leases) }
    return (first...last, bytes, leases)
  }

  /// The field numbers are those of `WatchResponse`, `ResponseHeader`, `Event` and `KeyValue`.
  private mutating func scan(_ message: WireReader) throws(WireError) -> Response? {
    var (reader, response) = (message, Response())
    while let field = try reader.field() {
      switch field {
      case (1, 2):
        let (cluster, revision) = try Self.numbers(1, 3, in: reader.message())
        (response.clusterID, response.revision) = (UInt64(bitPattern: cluster), revision)
      case (4, 0): response.isCanceled = try reader.bool()
      case (5, 0): response.compactRevision = try reader.int64()
      case (6, 2): response.reason = String(decoding: try reader.bytes(), as: UTF8.self)
      case (7, 0): response.isFragment = try reader.bool()
      case (11, 2):
        var event = try reader.message()
        while case let field = try event.tag(), field != (2, 2) { try event.skip(field) }
        let (revision, lease) = try Self.numbers(3, 6, in: event.message())
        guard revision > last, revision < .max, revision == seen || revision == seen + 1 else { return nil }
        (seen, response.hasEvents) = (revision, true)
        if lease != 0 { leases.insert(lease) }
      default: try reader.skip(field)
      }
    }
    return response
  }

  private static func numbers(_ one: Int, _ other: Int, in message: WireReader) throws(WireError) -> (
    Int64, Int64
  ) {
    var (reader, values) = (message, (Int64(0), Int64(0)))
    while let field = try reader.field() {
      switch field {
      case (one, 0): values.0 = try reader.int64()
      case (other, 0): values.1 = try reader.int64()
      default: try reader.skipValue(ofType: field.type)
      }
    }
    return values
  }
}
