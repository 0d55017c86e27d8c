import Foundation
import Logging
import Testing

@testable import Host

@Suite("Log lines")
struct StandardErrorLogHandlerTests {
  private func line(
    _ format: StandardErrorLogHandler.Format, _ message: Logger.Message, _ metadata: Logger.Metadata
  ) -> String {
    var handler = StandardErrorLogHandler(name: "a", format: format, logLevel: .info)
    handler[metadataKey: "term"] = "1"
    let event = LogEvent(
      level: .warning, message: message, error: nil, metadata: metadata, source: nil, file: #file,
      function: #function, line: #line)
    return handler.line(for: event, at: "2026-01-31T12:00:00.000Z")
  }

  @Test("given metadata, then it is sorted by key and the event's values override the handler's")
  func textMetadata() {
    let text = line(.text, "became leader", ["term": "7", "event": "elected"])

    #expect(text == "2026-01-31T12:00:00.000Z warning a: became leader event=elected term=7")
  }

  @Test("given a flood of warnings, then few are logged, and the next line counts the others")
  func repeats() {
    let handler = StandardErrorLogHandler(name: "a", format: .text, logLevel: .info)
    func log(_ text: String, _ level: Logger.Level = .warning, line: UInt = 1, at now: Double = 0)
      -> LogEvent?
    {
      let event = LogEvent(
        level: level, message: "\(text)", error: nil, metadata: nil, source: nil, file: #file,
        function: #function, line: line)
      return handler.limited(event, at: now)
    }

    #expect((0..<100).compactMap { _ in log("same") }.count == 5)
    #expect((0..<100).compactMap { log("key \($0)") }.count == 45)
    #expect(log("same", line: 2) != nil)
    #expect(log("same", .info) != nil)
    #expect(log("same", at: 10)?.metadata == ["omitted": "55"])
  }

  @Test("given newlines in a message or a value, then the text is still one line")
  func textIsOneLine() {
    #expect(line(.text, "one\ntwo", ["key": "a\nb"]).hasSuffix(#"a: one\ntwo key=a\nb term=1"#))
  }

  @Test("given quotes and control characters, then the JSON decodes to the same strings")
  func jsonEscaping() throws {
    let message = "\"quoted\" \\ \n\r\t\u{1} é"

    let json = line(.json, "\(message)", ["event": "elected"])

    #expect(
      try JSONDecoder().decode([String: String].self, from: Data(json.utf8)) == [
        "time": "2026-01-31T12:00:00.000Z", "level": "warning", "member": "a", "message": message,
        "event": "elected", "term": "1",
      ])
  }

  @Test(
    "given text that could end a line or control a terminal, then both formats escape it",
    arguments: [
      ("\r\n", #"\r\n"#), ("\r", #"\r"#), ("\n\u{301}", "\\n\u{301}"), ("\u{1B}[2J", #"\u001b[2J"#),
      ("\0\u{8}\u{B}\u{C}\u{7F}", #"\u0000\u0008\u000b\u000c\u007f"#), ("\u{85}\u{9B}", #"\u0085\u009b"#),
      ("\u{2028}\u{2029}\u{202E}", #"\u2028\u2029\u202e"#),
    ])
  func forgery(text: String, escaped: String) throws {
    let plain = line(.text, "<\(text)>", ["k\(text)": "<\(text)>"])
    let json = line(.json, "<\(text)>", [:])

    #expect(plain.hasSuffix("a: <\(escaped)> k\(escaped)=<\(escaped)> term=1"))
    #expect(json.contains("\"<\(escaped)>\""))
    #expect(try JSONDecoder().decode([String: String].self, from: Data(json.utf8))["message"] == "<\(text)>")
  }

  @Test(
    "given metadata named like a key of the line, then both values survive",
    arguments: [("level", "warning"), ("member", "a"), ("message", "text"), ("msg", "text")])
  func repeatedKey(key: String, value: String) throws {
    let json = line(.etcdJSON, "text", [key: "2"])

    let fields = try JSONDecoder().decode([String: String].self, from: Data(json.utf8))
    #expect(fields[key] == value && fields["fields." + key] == "2")
  }
}
