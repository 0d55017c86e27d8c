internal import Bytes

/// Gathers the responses of a watch of all keys, without decoding them into objects.
///
/// One connection shows one history, but the store may be rolled back between two. So a watch on a new connection
/// starts at the last anchor, and must reproduce the digest before any of its events is kept.
///
/// Invariant: `bytes[..<completeCount]` has every event after `start` up to `end`, once, in order and of one history.
struct ChangeBuffer: Sendable {
  enum State {
    case disconnected
    /// The watch repeats the revisions from the anchor to `end`.
    case verifying
    case following
    /// The watch was ended because the buffer is full.
    case paused
  }

  /// Why a watch cannot go on.
  enum Ending: Error, Equatable, Sendable {
    /// The buffer is full. The store keeps the history until the watch resumes.
    case full
    /// The store cannot deliver the revisions up to this one, or cannot show that they are the buffer's.
    case lost(through: Int64)
    /// The store has other writes under the buffer's revisions.
    case diverged
    case failed(String)
  }

  private struct Response {
    var clusterID: UInt64 = 0
    var revision: Int64 = 0
    var compactRevision: Int64 = 0
    var isCanceled = false
    var isFragment = false
    var reason = ""
    /// The length of the start of the message that only repeats events.
    var repeatedCount = 0
    /// The point before the first new event.
    var junction: HistoryPoint?

    var hasNewEvents: Bool { junction != nil }
  }

  static let segmentBytes = 4 << 20
  static let maxBytes = 3 * segmentBytes

  let clusterID: UInt64
  private let initialRevision: Int64
  private var bytes: [UInt8] = []
  private var leases: Set<Int64> = []
  /// The point after the watch's last event, also if that is repeated or in a fragment.
  private var seen: HistoryPoint
  private(set) var state = State.disconnected
  private(set) var completeCount = 0
  private(set) var start: HistoryPoint
  private(set) var end: HistoryPoint

  init(clusterID: UInt64, after point: HistoryPoint) {
    (self.clusterID, initialRevision) = (clusterID, point.revision)
    (start, end, seen) = (point, point, point)
  }

  mutating func disconnect() { state = .disconnected }

  /// Drops an incomplete response, and returns the revision at which a new watch starts.
  mutating func resume() throws(Ending) -> Int64 {
    precondition(state == .disconnected || state == .paused, "two watches fill one buffer")
    bytes.removeLast(bytes.count - completeCount)
    if state == .disconnected, end.digest != nil {
      (state, seen) = (.verifying, HistoryPoint(revision: end.anchor - 1))
    } else {
      guard state == .paused || end.revision == initialRevision else { throw .lost(through: end.revision) }
      (state, seen) = (.following, end)
    }
    return seen.revision + 1
  }

  /// After an ending, `resume` must come next.
  mutating func receive(_ message: UnsafeRawBufferPointer) -> Ending? {
    precondition(state == .verifying || state == .following, "a response arrives without a watch")
    let ending = append(message)
    if let ending { state = ending == .full ? .paused : .disconnected }
    assert((completeCount > 0) == (end.revision > start.revision), "the bytes are not those of the revisions")
    return ending
  }

  /// Removes the complete revisions, of which there must be some.
  mutating func take() -> (responses: [UInt8], leases: Set<Int64>) {
    precondition(completeCount > 0, "a segment needs a revision")
    let rest = Array(bytes[completeCount...])
    bytes.removeLast(rest.count)
    defer { (bytes, completeCount, start, leases) = (rest, 0, end, rest.isEmpty ? [] : leases) }
    return (bytes, leases)
  }

  private mutating func append(_ message: UnsafeRawBufferPointer) -> Ending? {
    guard let response = try? scan(message) else {
      return .failed("the store has sent a malformed response, or events out of order")
    }
    guard response.clusterID == clusterID else { return .failed("the store has another cluster ID now") }
    if response.isCanceled { return cancellation(response) }
    if state == .verifying, response.hasNewEvents || (seen.revision == end.revision && !response.isFragment) {
      guard response.junction ?? seen == end else { return .diverged }
      state = .following
    }
    guard response.hasNewEvents else { return nil }
    // Doubling would copy a busy store's segments several times. Pages that stay unused cost nothing.
    if bytes.count > Self.segmentBytes / 32 { bytes.reserveCapacity(Self.segmentBytes * 7 / 4) }
    let fresh = UnsafeRawBufferPointer(rebasing: message[response.repeatedCount...])
    bytes.append(contentsOf: fresh.bindMemory(to: UInt8.self))
    if bytes.count > ChangeSegment.maxBytes / 2 { return .lost(through: seen.revision) }
    if !response.isFragment { (completeCount, end) = (bytes.count, seen) }
    return completeCount >= Self.maxBytes ? .full : nil
  }

  private func cancellation(_ response: Response) -> Ending {
    // A revision may also be too large to be read from the history. etcd's `WatchResponse` has no code for
    // the cause of a cancellation, so only the text tells.
    let isTooLarge = response.compactRevision == 0 && response.reason.contains("response limit")
    let revision = isTooLarge ? response.revision : response.compactRevision
    guard (1..<Int64.max).contains(revision) else { return .failed(response.reason) }
    return .lost(through: max(revision, end.revision))
  }

  /// The field numbers are those of etcd's `WatchResponse` and `ResponseHeader`.
  private mutating func scan(_ message: UnsafeRawBufferPointer) throws(WireError) -> Response? {
    var (reader, response) = (WireReader(message), Response())
    while let field = try reader.field() {
      switch field {
      case (1, 2):
        var header = try reader.message()
        while let field = try header.field() {
          switch field {
          case (1, 0): response.clusterID = UInt64(bitPattern: try header.int64())
          case (3, 0): response.revision = try header.int64()
          default: try header.skipValue(ofType: field.type)
          }
        }
      case (4, 0): response.isCanceled = try reader.bool()
      case (5, 0): response.compactRevision = try reader.int64()
      case (6, 2): response.reason = String(decoding: try reader.bytes(), as: UTF8.self)
      case (7, 0): response.isFragment = try reader.bool()
      case (11, 2):
        let event = try ChangeEvent(parsing: reader.block(), of: message)
        if event.revision > end.revision {
          if response.junction == nil { response.junction = seen }
          if event.lease != 0 { leases.insert(event.lease) }
        } else {
          guard state == .verifying else { return nil }
          response.repeatedCount = reader.offset
        }
        guard seen.advance(over: event) else { return nil }
      default: try reader.skip(field)
      }
    }
    return response
  }
}
