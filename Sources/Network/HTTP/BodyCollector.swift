internal import Bytes

/// Joins a body that arrives in pieces, and copies each byte at most twice.
///
/// With a Content-Length, one array grows to that length. Without one the last size is unknown, so the bytes wait
/// in pieces, and are joined once at the end.
///
/// Invariant: `count <= limit`.
struct BodyCollector {
  /// Smaller pieces are appended to each other, so that single bytes do not cost an allocation each.
  private static let minPieceBytes = 4096

  private let limit: Int
  private let announcedBytes: Int
  private var earlierPieces: [[UInt8]] = []
  private var lastPiece: [UInt8] = []
  private(set) var count = 0

  init(limit: Int, contentLength: Int?) {
    self.limit = limit
    announcedBytes = min(contentLength ?? 0, limit)
  }

  /// Returns false, and takes nothing, if the body would exceed the limit.
  mutating func append(_ bytes: UnsafeRawBufferPointer) -> Bool {
    guard bytes.count <= limit - count else { return false }
    count += bytes.count
    if lastPiece.count + bytes.count > lastPiece.capacity {
      if count <= announcedBytes {
        lastPiece.reserveCapacity(ReceiveCapacity.holding(count, ofAnnounced: announcedBytes))
      } else if lastPiece.count >= Self.minPieceBytes {
        earlierPieces.append(exchange(&lastPiece, with: []))
      }
    }
    lastPiece.append(contentsOf: bytes)
    return true
  }

  var bytes: [UInt8] {
    guard !earlierPieces.isEmpty else { return lastPiece }
    var joined: [UInt8] = []
    joined.reserveCapacity(count)
    for piece in earlierPieces { joined += piece }
    joined += lastPiece
    return joined
  }
}
