import Testing

@testable import HTTP

@Suite struct BodyCollectorTests {
  @Test(arguments: [nil, 10, 50_000, 300_000], [1, 1000, 16_384])
  func `a body is whole, and takes little more than its size`(contentLength: Int?, pieceBytes: Int) {
    let body = (0..<300_000).map { UInt8($0 % 251) }
    var collector = BodyCollector(limit: body.count, contentLength: contentLength)

    let isTaken = stride(from: 0, to: body.count, by: pieceBytes).allSatisfy { start in
      body[start...].prefix(pieceBytes).withUnsafeBytes { collector.append($0) }
    }

    #expect(isTaken && collector.bytes == body)
    #expect(collector.bytes.capacity < body.count * 5 / 4)
  }
}
