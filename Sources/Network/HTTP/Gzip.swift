internal import CZlib

/// gzip (RFC 1952) of what is written in parts. Of one task at a time.
package final class GzipStream: @unchecked Sendable {
  private let stream: OpaquePointer?

  package init() { stream = tern_gzip_new() }

  deinit { tern_gzip_free(stream) }

  /// Returns what has come out, which with `finishing` is all the rest; nil without memory.
  package func add(_ bytes: [UInt8], finishing: Bool = false) -> [UInt8]? {
    guard let stream else { return nil }
    var out: [UInt8] = []
    bytes.withUnsafeBufferPointer { input in
      var rest = input
      repeat {
        let piece = rest.extracting(..<min(rest.count, TERN_GZIP_PIECE))
        rest = rest.extracting(piece.count...)
        var count = 0
        let start = tern_gzip_add(
          stream, piece.baseAddress, piece.count, finishing && rest.isEmpty ? 1 : 0, &count)
        out += UnsafeBufferPointer(start: start, count: count)
      } while !rest.isEmpty
    }
    return out
  }
}

/// Whole messages.
package enum Gzip {
  /// Upstream's threshold: below it compression costs more than it saves.
  package static let threshold = 128 << 10

  package static func compress(_ bytes: [UInt8]) -> [UInt8]? { GzipStream().add(bytes, finishing: true) }

  /// nil for what is no gzip or is more than `limit` bytes.
  package static func expand(_ bytes: [UInt8], upTo limit: Int) -> [UInt8]? {
    guard let stream = tern_gunzip_new() else { return nil }
    defer { tern_zlib_free(stream) }
    return bytes.withUnsafeBytes { input in
      tern_zlib_input(stream, input.baseAddress, input.count)
      return drain(upTo: limit) { tern_gunzip_next(stream, $0, $1, $2) }
    }
  }

  private static func drain(
    upTo limit: Int,
    _ step: (UnsafeMutableRawPointer?, Int, UnsafeMutablePointer<Int>) -> Int32
  ) -> [UInt8]? {
    var out: [UInt8] = []
    let piece = 64 << 10
    while true {
      var count = 0
      var code: Int32 = 0
      out += [UInt8](unsafeUninitializedCapacity: piece) { buffer, initialized in
        code = step(buffer.baseAddress, piece, &count)
        initialized = count
      }
      guard Int(code) != TERN_ZLIB_FAILED, out.count <= limit else { return nil }
      if Int(code) == TERN_ZLIB_END { return out }
      if count < piece { return nil }
    }
  }
}

/// A writer whose bytes go on compressed; for long lists that are written in parts.
package final class GzipWriter: WebWriter {
  private let stream = GzipStream()
  private let writer: any WebWriter

  package init(_ writer: any WebWriter) {
    self.writer = writer
  }

  package func write(_ bytes: [UInt8]) async throws {
    guard let out = stream.add(bytes) else { throw WebError.malformed("gzip") }
    if !out.isEmpty { try await writer.write(out) }
  }

  /// To be called once, last.
  package func finish() async throws {
    guard let out = stream.add([], finishing: true) else { throw WebError.malformed("gzip") }
    try await writer.write(out)
  }
}
