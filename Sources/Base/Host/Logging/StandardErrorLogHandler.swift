package import Logging
internal import Synchronization

/// Writes each log event to standard error as one line. Warnings and errors are subject to a `RepeatLimit`.
package struct StandardErrorLogHandler: LogHandler {
  package enum Format: Sendable {
    case text, json
    /// JSON that also has `ts`, `caller` and `msg`, which the collectors of etcd's logs read.
    case etcdJSON
  }

  /// By file and line. All loggers of the process share them, as they share standard error.
  private static let limits = Mutex<[String: RepeatLimit]>([:])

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
    guard let event = limited(event, at: Clocks.monotonicSeconds()) else { return }
    StandardError.print(line(for: event, at: CurrentTime.rfc3339()))
  }

  /// Returns nil for an event that is suppressed.
  func limited(_ event: LogEvent, at now: Double) -> LogEvent? {
    guard event.level == .warning || event.level == .error else { return event }
    let (statement, hash) = ("\(event.file):\(event.line)", line(for: event, at: "").hashValue)
    let omitted = Self.limits.withLock { $0[statement, default: RepeatLimit()].admit(hash: hash, at: now) }
    guard let omitted else { return nil }
    var event = event
    if omitted > 0 { event.metadata = (event.metadata ?? [:]).merging(["omitted": "\(omitted)"]) { $1 } }
    return event
  }

  func line(for event: LogEvent, at time: String) -> String {
    var all = metadata.merging(event.metadata ?? [:]) { $1 }.sorted { $0.key < $1.key }
    if let error = event.error { all.append((key: "error", value: "\(error)")) }
    switch format {
    case .text: return text(event, at: time, all)
    case .json, .etcdJSON: return json(event, at: time, all)
    }
  }

  /// `2026-01-31T12:00:00.000Z warning a: the message key=value`
  private func text(
    _ event: LogEvent, at time: String, _ metadata: [(key: String, value: Logger.MetadataValue)]
  ) -> String {
    var line = "\(time) \(event.level) \(name): \(event.message)"
    for (key, value) in metadata { line += " \(key)=\(value)" }
    return line.escapingControlCharacters
  }

  private func json(
    _ event: LogEvent, at time: String, _ metadata: [(key: String, value: Logger.MetadataValue)]
  ) -> String {
    let message = event.message.description
    var fields = [("time", time), ("level", "\(event.level)"), ("member", name), ("message", message)]
    if format == .etcdJSON {
      fields += [("ts", time), ("caller", "\(event.file):\(event.line)"), ("msg", message)]
    }
    for (var key, value) in metadata {
      // A collector keeps only the last value of a repeated key.
      while fields.contains(where: { $0.0 == key }) { key = "fields." + key }
      fields.append((key, value.description))
    }
    return "{" + fields.map { "\($0.quotedAsJSON):\($1.quotedAsJSON)" }.joined(separator: ",") + "}"
  }
}
