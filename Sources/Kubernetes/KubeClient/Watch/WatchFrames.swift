package import KubeObject

/// Cuts the response to a watch into its events: lines of JSON, or protobuf messages with four bytes of length
/// before each.
package struct WatchFrames: Sendable {
  private static let limit = JSONLimits.stored.maxBytes

  private let isProtobuf: Bool
  private var lines = WatchLines(limit: limit)
  private var bytes: [UInt8] = []
  private var start = 0

  package init(isProtobuf: Bool) { self.isProtobuf = isProtobuf }

  package mutating func add(_ more: [UInt8]) {
    guard isProtobuf else { return lines.add(more) }
    if start == bytes.count {
      bytes = more
    } else {
      bytes.removeSubrange(..<start)
      bytes += more
    }
    start = 0
  }

  /// Returns nil until an event is complete.
  package mutating func next() throws(APIStatus) -> ArraySlice<UInt8>? {
    guard isProtobuf else {
      do { return try lines.next()?[...] } catch { throw Self.tooLong }
    }
    guard bytes.count - start >= 4 else { return nil }
    let length = bytes[start..<start + 4].reduce(0) { $0 << 8 | Int($1) }
    guard length <= Self.limit else { throw Self.tooLong }
    guard bytes.count - start - 4 >= length else { return nil }
    start += 4 + length
    return bytes[start - length..<start]
  }

  private static var tooLong: APIStatus {
    APIStatus(code: 500, reason: "InternalError", message: "watch event exceeds the size limit")
  }
}
