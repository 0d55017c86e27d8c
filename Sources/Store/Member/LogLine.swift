internal import Logging

/// A message for the log, as the output of code that does no I/O.
struct LogLine {
  var level: Logger.Level
  var message: Logger.Message
  var metadata: Logger.Metadata?

  static func info(_ message: Logger.Message, metadata: Logger.Metadata? = nil) -> LogLine {
    LogLine(level: .info, message: message, metadata: metadata)
  }

  static func notice(_ message: Logger.Message, metadata: Logger.Metadata? = nil) -> LogLine {
    LogLine(level: .notice, message: message, metadata: metadata)
  }

  static func warning(_ message: Logger.Message, metadata: Logger.Metadata? = nil) -> LogLine {
    LogLine(level: .warning, message: message, metadata: metadata)
  }

  static func error(_ message: Logger.Message, metadata: Logger.Metadata? = nil) -> LogLine {
    LogLine(level: .error, message: message, metadata: metadata)
  }
}

extension Logger {
  func write(_ line: LogLine?) {
    if let line { log(level: line.level, line.message, metadata: line.metadata) }
  }
}
