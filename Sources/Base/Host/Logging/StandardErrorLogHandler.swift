package import Logging

/// Writes each log event to standard error as one line.
package struct StandardErrorLogHandler: LogHandler {
  package enum Format: Sendable {
    case text, json
  }

  private let format: Format
  /// The name of the member or component, which appears in every line.
  private let name: String
  package var logLevel: Logger.Level
  package var metadata: Logger.Metadata = [:]

  package init(name: String, format: Format, logLevel: Logger.Level) {
    self.name = name
    self.format = format
    self.logLevel = logLevel
  }

  package subscript(metadataKey key: String) -> Logger.Metadata.Value? {
    get { metadata[key] }
    set { metadata[key] = newValue }
  }

  package func log(event: LogEvent) {
    StandardError.print(line(for: event, at: CurrentTime.rfc3339()))
  }

  func line(for event: LogEvent, at time: String) -> String {
    var all = metadata.merging(event.metadata ?? [:]) { $1 }.sorted { $0.key < $1.key }
    if let error = event.error { all.append((key: "error", value: "\(error)")) }
    switch format {
    case .text: return text(event, at: time, all)
    case .json: return json(event, at: time, all)
    }
  }

  /// `2026-01-31T12:00:00.000Z warning a: the message key=value`
  private func text(
    _ event: LogEvent, at time: String, _ metadata: [(key: String, value: Logger.MetadataValue)]
  ) -> String {
    var line = "\(time) \(event.level) \(name): \(event.message)"
    for (key, value) in metadata { line += " \(key)=\(value)" }
    return line.replacing("\n", with: "\\n")
  }

  private func json(
    _ event: LogEvent, at time: String, _ metadata: [(key: String, value: Logger.MetadataValue)]
  ) -> String {
    var line = "{\"time\":\"\(time)\",\"level\":\"\(event.level)\",\"member\":\(JSONString.quoted(name))"
    line += ",\"message\":\(JSONString.quoted("\(event.message)"))"
    for (key, value) in metadata { line += ",\(JSONString.quoted(key)):\(JSONString.quoted("\(value)"))" }
    return line + "}"
  }
}

private enum JSONString {
  /// RFC 8259 §7: quotation mark, backslash and control characters are escaped.
  static func quoted(_ text: String) -> String {
    var result = "\""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"": result += "\\\""
      case "\\": result += "\\\\"
      case "\n": result += "\\n"
      case "\r": result += "\\r"
      case "\t": result += "\\t"
      case _ where scalar.value < 0x20:
        let digits = String(scalar.value, radix: 16)
        result += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
      default: result.unicodeScalars.append(scalar)
      }
    }
    return result + "\""
  }
}
