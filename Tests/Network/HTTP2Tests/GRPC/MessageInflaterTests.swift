import NIOCore
import Testing

@testable import HTTP2

struct MessageInflaterTests {
  /// 5,000 times the letter a, as Python's gzip module compresses it.
  private static let gzip = bytes(
    "1f8b0800000000000203edc13101000000c2a0aceb5fc2147e4001000000006f037659f44c88130000")
  private static let start = NIODeadline.uptimeNanoseconds(0)

  private func inflate(
    _ input: [UInt8], encoding: String? = "gzip", limit: Int = 20_000
  ) -> Result<ByteBuffer, GRPCStatus> {
    var inflater = MessageInflater(maxMessageBytes: limit, bytesPerSecond: 1 << 20, now: Self.start)
    return Result { () throws(GRPCStatus) in
      try inflater.inflate(ByteBuffer(bytes: input), encoding: encoding, now: Self.start)
    }
  }

  private func code(_ result: Result<ByteBuffer, GRPCStatus>) -> GRPCStatus.Code {
    if case .failure(let status) = result { status.code } else { .ok }
  }

  @Test func `a message may expand to the limit and no further`() {
    #expect(inflate(Self.gzip, limit: 5000) == .success(ByteBuffer(repeating: 0x61, count: 5000)))
    #expect(code(inflate(Self.gzip, limit: 4999)) == .resourceExhausted)
  }

  @Test func `concatenated members are one message`() {
    #expect(inflate(Self.gzip + Self.gzip) == .success(ByteBuffer(repeating: 0x61, count: 10_000)))
    #expect(code(inflate(Self.gzip + Self.gzip, limit: 9999)) == .resourceExhausted)
  }

  @Test func `truncated, altered and trailing bytes are refused`() {
    for length in 0..<Self.gzip.count {
      #expect(code(inflate(Array(Self.gzip.prefix(length)))) == .internalError)
    }
    var altered = Self.gzip
    altered[altered.count - 5] ^= 1
    #expect(code(inflate(altered)) == .internalError)
    #expect(code(inflate(Self.gzip + [1, 2, 3])) == .internalError)
  }

  @Test func `other encodings are refused`() {
    #expect(code(inflate(Self.gzip, encoding: "snappy")) == .unimplemented)
    #expect(code(inflate(Self.gzip, encoding: "identity")) == .internalError)
    #expect(code(inflate(Self.gzip, encoding: nil)) == .internalError)
  }

  @Test func `a connection's output is limited in rate`() throws {
    var inflater = MessageInflater(maxMessageBytes: 5000, bytesPerSecond: 10_000, now: Self.start)
    let message = ByteBuffer(bytes: Self.gzip)
    for _ in 0..<2 { _ = try inflater.inflate(message, encoding: "gzip", now: Self.start) }

    #expect(throws: GRPCStatus.self) { try inflater.inflate(message, encoding: "gzip", now: Self.start) }
    #expect(
      try inflater.inflate(message, encoding: "gzip", now: Self.start + .seconds(1)).readableBytes == 5000)
  }
}
