import Logging

/// Collects what callbacks get. All of them run on the test's thread.
final class Recorder<Value>: @unchecked Sendable {
  var values: [Value] = []

  var add: @Sendable (Value) -> Void { { self.values.append($0) } }

  func take() -> [Value] { exchange(&values, with: []) }
}

extension Recorder<String> {
  /// Each message becomes a line that ends with its sorted metadata.
  var logger: Logger { Logger(label: "test") { _ in LineHandler(lines: self) } }

  func count(_ parts: String...) -> Int { values.count { line in parts.allSatisfy { line.contains($0) } } }
}

private struct LineHandler: LogHandler {
  let lines: Recorder<String>
  var metadata: Logger.Metadata = [:]
  var logLevel = Logger.Level.info

  subscript(metadataKey key: String) -> Logger.Metadata.Value? {
    get { metadata[key] }
    set { metadata[key] = newValue }
  }

  func log(event: LogEvent) {
    lines.add("\(event.message)" + (event.metadata ?? [:]).map { " \($0.key)=\($0.value)" }.sorted().joined())
  }
}
