import ArgumentParser
import Host
package import Logging
package import StoreConfiguration

extension LogConfiguration.Format: ExpressibleByArgument {}
extension LogConfiguration.Level: ExpressibleByArgument {}

/// The flags with which a server chooses what it logs, and how.
package struct LoggingOptions: ParsableArguments {
  @Option(help: ArgumentHelp("Log format.", valueName: "format"))
  package var logFormat = LogConfiguration.Format.text

  @Option(help: ArgumentHelp("Minimum log level.", valueName: "level"))
  package var logLevel = LogConfiguration.Level.info

  package init() {}

  /// Returns the logger of the component with this name.
  package func logger(name: String) -> Logger {
    Logger(label: "tern.\(name)", name: name, LogConfiguration(level: logLevel, format: logFormat))
  }
}

extension Logger {
  /// A logger that writes to standard error, with `name` in every line.
  package init(label: String, name: String, _ configuration: LogConfiguration, hasEtcdKeys: Bool = false) {
    let level = Level(rawValue: configuration.level.rawValue) ?? .info
    let format: StandardErrorLogHandler.Format =
      switch configuration.format {
      case .text: .text
      case .json: hasEtcdKeys ? .etcdJSON : .json
      }
    self.init(label: label) { _ in StandardErrorLogHandler(name: name, format: format, logLevel: level) }
  }
}
