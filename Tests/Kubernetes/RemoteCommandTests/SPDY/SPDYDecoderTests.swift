import RemoteCommand
import Testing

struct SPDYDecoderTests {
  @Test("given each kind of frame, when they arrive in pieces of any size, then the same is decoded")
  func pieces() throws {
    let frames: [[UInt8]] = [
      [0x80, 3, 0, 2, 0, 0, 0, 7, 0, 0, 0, 1, 9, 9, 9],
      // WINDOW_UPDATE, and a type that doesn't exist.
      [0x80, 3, 0, 9, 0, 0, 0, 8, 0, 0, 0, 1, 0, 0, 0, 1], [0x80, 3, 0, 99, 0, 0, 0, 0],
      [0, 0, 0, 3, 0, 0, 0, 2, 10, 11], [0, 0, 0, 3, 0, 0, 0, 0], [0, 0, 0, 3, 1, 0, 0, 1, 12],
      [0, 0, 0, 5, 1, 0, 0, 0],
      [0x80, 3, 0, 6, 0, 0, 0, 4, 0, 0, 0, 2],
      [0x80, 3, 0, 3, 0, 0, 0, 8, 0, 0, 0, 1, 0, 0, 0, 5],
      [0x80, 3, 0, 7, 0, 0, 0, 8, 0, 0, 0, 0, 0, 0, 0, 0],
    ]
    let all = Array(frames.joined())
    let expected: [SPDYFrame] = [
      .reply(stream: 1, isFinal: false), .data(stream: 3, bytes: [10, 11, 12], isFinal: true),
      .data(stream: 5, bytes: [], isFinal: true), .ping(id: 2), .reset(stream: 1), .goAway,
    ]
    for size in 1...all.count {
      var decoder = SPDYDecoder()
      var found: [SPDYFrame] = []
      for start in stride(from: 0, to: all.count, by: size) {
        for frame in try decoder.decode(Array(all[start...].prefix(size))) {
          if case .data(let stream, let more, let isFinal) = frame,
            case .data(stream, let bytes, false) = found.last
          {
            found[found.count - 1] = .data(stream: stream, bytes: bytes + more, isFinal: isFinal)
          } else {
            found.append(frame)
          }
        }
      }
      #expect(found == expected)
    }
  }

  @Test("given the start of the largest frame, when it is decoded, then its data is passed on at once")
  func largeFrame() throws {
    var decoder = SPDYDecoder()
    let frames = try decoder.decode([0, 0, 0, 1, 1, 0xFF, 0xFF, 0xFF, 7])
    #expect(frames == [.data(stream: 1, bytes: [7], isFinal: false)])
  }

  @Test("given another version, stream 0 or a short control frame, when it is decoded, then it is refused")
  func refusals() {
    let frames: [[UInt8]] = [
      [0x80, 2, 0, 6, 0, 0, 0, 4], [0, 0, 0, 0, 0, 0, 0, 1], [0x80, 3, 0, 6, 0, 0, 0, 3],
    ]
    for frame in frames {
      var decoder = SPDYDecoder()
      #expect(throws: SPDYError.self) { try decoder.decode(frame) }
    }
  }
}
