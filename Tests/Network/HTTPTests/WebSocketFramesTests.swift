import Testing

@testable import HTTP

struct WebSocketFramesTests {
  @Test(
    "given payloads at the bounds of RFC 6455 §5.2, when they are framed, then the length is the shortest")
  func lengths() {
    let heads: [Int: [UInt8]] = [
      125: [0x82, 125], 126: [0x82, 126, 0, 126], 65535: [0x82, 126, 255, 255],
      65536: [0x82, 127, 0, 0, 0, 0, 0, 1, 0, 0],
    ]
    for (count, head) in heads {
      let payload = [UInt8](repeating: 7, count: count)
      #expect(WebSocketFrame.of(.binary(payload)) == head + payload)
    }
  }

  @Test("given data, a ping and a closing, when they come in pieces of any size, then the last two are found")
  func pieces() throws {
    let data: [UInt8] = [0x82, 0xFE, 1, 0, 1, 2, 3, 4] + [UInt8](repeating: 0x88, count: 256)
    // The masked "Hello" of §5.7.
    let ping: [UInt8] = [0x89, 0x85, 0x37, 0xFA, 0x21, 0x3D, 0x7F, 0x9F, 0x4D, 0x51, 0x58]
    let closing: [UInt8] = [0x88, 0x80, 0, 0, 0, 0]
    let all = data + ping + closing
    for size in 1...all.count {
      var reader = WebSocketReader()
      var found: [WebSocketReader.Control] = []
      for start in stride(from: 0, to: all.count, by: size) {
        found += try reader.read(Array(all[start...].prefix(size)))
      }
      #expect(found == [.ping(Array("Hello".utf8)), .close])
    }
  }

  @Test(
    "given a message in fragments around a ping, when it comes in pieces of any size, then it is unmasked")
  func messages() throws {
    func frame(_ first: UInt8, _ text: String) -> [UInt8] {
      let mask: [UInt8] = [1, 2, 4, 8]
      let payload: [UInt8] = text.utf8.enumerated().map { $1 ^ mask[$0 % 4] }
      return [first, 0x80 | UInt8(payload.count)] + mask + payload
    }
    let frames = [
      frame(0x02, "a message that is long"), frame(0x89, "?"), frame(0x80, " enough"), frame(0x82, ""),
      frame(0x81, "next"), frame(0x88, ""), frame(0x81, "too late"),
    ]
    let all = Array(frames.joined())
    for size in 1...all.count {
      var reader = WebSocketReader()
      var text = ""
      for start in stride(from: 0, to: all.count, by: size) {
        _ = try reader.read(Array(all[start...].prefix(size))) {
          text += String(decoding: $0.bytes, as: UTF8.self) + ($0.endsMessage ? "|" : "")
        }
      }
      #expect(text == "a message that is long enough||next|")
    }
  }

  @Test("given a frame that RFC 6455 forbids, when it is read, then it is refused")
  func refusals() {
    let frames: [[UInt8]] = [
      [0x81, 0x00], [0x89, 0xFE], [0x09, 0x80], [0xC1, 0x80], [0x83, 0x80], [0x80, 0x80, 0, 0, 0, 0],
      [0x01, 0x80, 0, 0, 0, 0, 0x81, 0x80, 0, 0, 0, 0],
    ]
    for frame in frames {
      var reader = WebSocketReader()
      let found = try? reader.read(frame)
      #expect(found == nil)
    }
  }
}
