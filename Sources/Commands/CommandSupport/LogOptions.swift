import ArgumentParser
package import Configuration
import Host
package import Logging

extension LogConfiguration.Format: ExpressibleByArgument {}
extension LogConfiguration.Level: ExpressibleByArgument {}

extension Logger {
  /// A logger that writes to standard error, with `name` in every line.
  package init(label: String, name: String, _ configuration: LogConfiguration) {
    let level = Level(rawValue: configuration.level.rawValue) ?? .info
    let format: StandardErrorLogHandler.Format =
      switch configuration.format {
      case .text: .text
      case .json: .json
      }
    self.init(label: label) { _ in StandardErrorLogHandler(name: name, format: format, logLevel: level) }
  }
}
