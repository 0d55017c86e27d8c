package import Logging

extension Logger {
  /// Returns a logger that passes each event of level `info` or above to `receive`.
  package static func calling(_ receive: @escaping @Sendable (LogEvent) -> Void) -> Logger {
    Logger(label: "test") { _ in CallbackLogHandler(receive: receive) }
  }
}

private struct CallbackLogHandler: LogHandler {
  let receive: @Sendable (LogEvent) -> Void
  var metadata: Logger.Metadata = [:]
  var logLevel = Logger.Level.info

  subscript(metadataKey key: String) -> Logger.Metadata.Value? {
    get { metadata[key] }
    set { metadata[key] = newValue }
  }

  func log(event: LogEvent) { receive(event) }
}
