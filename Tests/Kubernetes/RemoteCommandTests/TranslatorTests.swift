import HTTP
import RemoteCommand
import Testing

@testable import RemoteCommand

private let streams: [StreamChannel: UInt32] = [.error: 1, .stdin: 3, .stdout: 5, .resize: 7]

private func part(_ bytes: [UInt8], isLast: Bool = true) -> WebSocketConnection.Fragment {
  .init(bytes: bytes, endsMessage: isLast)
}

struct InputTranslatorTests {
  @Test("given messages in parts, when they are translated, then each goes to its channel's stream")
  func data() throws {
    var translator = InputTranslator(streams: streams)
    let frames = try translator.translate([
      part([0], isLast: false), part([255, 1], isLast: false), part([]), part([]), part([4, 9]),
    ])
    #expect(frames == SPDYEncoder.data(stream: 3, [255, 1]) + SPDYEncoder.data(stream: 7, [9]))
  }

  @Test("given a close signal, when more follows, then the stream is closed once and gets nothing more")
  func close() throws {
    var translator = InputTranslator(streams: streams)
    let frames = try translator.translate([
      part([255], isLast: false), part([0]), part([0, 1]), part([255, 0]),
    ])
    #expect(frames == SPDYEncoder.data(stream: 3, [], isFinal: true))
  }

  @Test("given data for an output or an unknown channel, when it is translated, then it is dropped")
  func otherChannels() throws {
    var translator = InputTranslator(streams: streams)
    #expect(
      try translator.translate([part([1, 1]), part([3, 1]), part([77, 1]), part([255, 1])]).isEmpty)
  }

  @Test("given a close signal without exactly one channel, when it is translated, then it is refused")
  func badSignal() {
    for bytes: [UInt8] in [[255], [255, 0, 0]] {
      var translator = InputTranslator(streams: streams)
      #expect(throws: WebError.self) { try translator.translate([part(bytes)]) }
    }
  }
}

struct OutputTranslatorTests {
  @Test("given a status that overtakes output, when all streams have ended, then the status comes last")
  func statusLast() throws {
    var translator = OutputTranslator(streams: streams)
    _ = try translator.translate([1, 3, 5].flatMap(SPDYServerFrame.reply))
    #expect(!translator.isReady)
    _ = try translator.translate(SPDYServerFrame.reply(7))
    #expect(translator.isReady)

    let status = Array(#"{"status":"Success"}"#.utf8)
    #expect(try translator.translate(SPDYEncoder.data(stream: 1, status, isFinal: true)).messages.isEmpty)
    #expect(!translator.isFinished)
    let output = try translator.translate(SPDYEncoder.data(stream: 5, [8]) + SPDYServerFrame.reset(5))
    #expect(output.messages == [[1, 8]])
    #expect(translator.isFinished)
    #expect(translator.statusMessage == [3] + status)
  }

  @Test(
    "given no whole status, when the session ends, then the client is told of a failure",
    arguments: ["", "{"])
  func lostStatus(status: String) throws {
    var translator = OutputTranslator(streams: streams)
    _ = try translator.translate(SPDYEncoder.data(stream: 1, Array(status.utf8)))
    #expect(String(decoding: translator.statusMessage, as: UTF8.self).contains(#""status":"Failure""#))
  }

  @Test("given a stream that the server refuses, when that is read, then the session is over")
  func refusal() throws {
    var translator = OutputTranslator(streams: streams)
    _ = try translator.translate(SPDYServerFrame.reset(3))
    #expect(translator.isFinished)
  }

  @Test("given pings, when they are read, then only the server's own is echoed")
  func pings() throws {
    var translator = OutputTranslator(streams: streams)
    #expect(try translator.translate(SPDYEncoder.ping(id: 2) + SPDYEncoder.ping(id: 1)).ping == 2)
  }
}

enum SPDYServerFrame {
  static func reply(_ stream: UInt8) -> [UInt8] { [0x80, 3, 0, 2, 0, 0, 0, 4, 0, 0, 0, stream] }
  static func reset(_ stream: UInt8) -> [UInt8] { [0x80, 3, 0, 3, 0, 0, 0, 8, 0, 0, 0, stream, 0, 0, 0, 5] }
}
