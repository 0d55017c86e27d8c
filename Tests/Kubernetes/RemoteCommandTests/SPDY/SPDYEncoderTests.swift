import RemoteCommand
import Testing

struct SPDYEncoderTests {
  @Test(
    "given two streams, when they are opened, then their IDs are odd and their headers are one zlib stream")
  func open() {
    var encoder = SPDYEncoder()
    let first = encoder.open(headers: [("a", "bc")])
    let second = encoder.open(headers: [])

    let flush: [UInt8] = [0, 0, 0, 0xFF, 0xFF]
    let firstParts: [[UInt8]] = [
      [0x80, 3, 0, 1, 0, 0, 0, 41], [0, 0, 0, 1, 0, 0, 0, 0, 0, 0], [0x78, 0x20, 0xE3, 0xC6, 0xA7, 0xC2],
      [0, 15, 0, 0xF0, 0xFF], [0, 0, 0, 1], [0, 0, 0, 1, 0x61], [0, 0, 0, 2, 0x62, 0x63], flush,
    ]
    let secondParts: [[UInt8]] = [
      [0x80, 3, 0, 1, 0, 0, 0, 24], [0, 0, 0, 3, 0, 0, 0, 0, 0, 0], [0, 4, 0, 0xFB, 0xFF], [0, 0, 0, 0],
      flush,
    ]
    #expect((first.stream, second.stream) == (1, 3))
    #expect(first.bytes == Array(firstParts.joined()))
    #expect(second.bytes == Array(secondParts.joined()))
  }

  @Test("given data and a ping, when they are encoded, then they have the draft's layout")
  func frames() {
    #expect(SPDYEncoder.data(stream: 3, [7, 8]) == [0, 0, 0, 3, 0, 0, 0, 2, 7, 8])
    #expect(SPDYEncoder.data(stream: 3, [], isFinal: true) == [0, 0, 0, 3, 1, 0, 0, 0])
    #expect(SPDYEncoder.ping(id: 1) == [0x80, 3, 0, 6, 0, 0, 0, 4, 0, 0, 0, 1])
  }
}
