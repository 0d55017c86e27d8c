import HTTP
import Testing

/// zlib reads what ISA-L wrote.
struct GzipTests {
  /// Bytes without a pattern, each of which is below `limit`.
  private static func noise(_ count: Int, below limit: UInt64 = 256) -> [UInt8] {
    var state: UInt64 = 1
    return (0..<count).map { _ in
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return UInt8((state >> 33) % limit)
    }
  }

  private func expectRoundTrip(_ bytes: [UInt8], pieceBytes: Int = .max) throws {
    let stream = GzipStream()
    var packed: [UInt8] = []
    for start in stride(from: 0, to: bytes.count, by: pieceBytes) {
      packed += try #require(stream.add(Array(bytes[start...].prefix(pieceBytes))))
    }
    packed += try #require(stream.add([], finishing: true))
    let isSame = Gzip.expand(packed, upTo: bytes.count) == bytes
    #expect(isSame, "\(bytes.count) bytes in pieces of \(pieceBytes)")
  }

  @Test func aRunOfEachLengthComesBack() throws {
    for count in 0...540 { try expectRoundTrip([UInt8](repeating: 7, count: count) + Self.noise(9)) }
    try expectRoundTrip([])
  }

  @Test(arguments: [1, 2, 5, 300, 32_767, 32_768, 32_769])
  func repetitionsAtEachDistanceComeBack(distance: Int) throws {
    let bytes = Array(repeatElement(Self.noise(distance), count: 140_000 / distance).joined())
    for pieceBytes in [1000, 65_537, .max] { try expectRoundTrip(bytes, pieceBytes: pieceBytes) }
  }

  @Test(arguments: [2, 16, 256] as [UInt64])
  func noiseComesBack(limit: UInt64) throws { try expectRoundTrip(Self.noise(200_000, below: limit)) }

  /// With Fibonacci's numbers as their frequencies, the rarest bytes would get codes of more than 15 bits.
  @Test func veryUnevenFrequenciesComeBackInPiecesTooShortForAMatch() throws {
    var (bytes, counts) = ([UInt8](), (1, 2))
    for byte in UInt8(0)..<18 {
      bytes += repeatElement(byte, count: counts.0)
      counts = (counts.1, counts.0 + counts.1)
    }
    try expectRoundTrip(bytes, pieceBytes: 7)
  }

  @Test func itemsThatDifferInAShortValueShrinkToAFifth() throws {
    let shared = Self.noise(2000)
    let list = (0..<500).flatMap { shared + Array("uid-\($0 * 7919)".utf8) }
    #expect(try #require(Gzip.compress(list)).count < list.count / 5)
  }
}
