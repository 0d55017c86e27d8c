import ArgumentParser
import Host
import Reporting

package enum OutputFormat: String, CaseIterable, ExpressibleByArgument, Sendable {
  case text, json

  /// Prints a report to standard output in this format.
  package func print(_ report: some Encodable, text: @autoclosure () -> String) throws {
    StandardOutput.print(self == .json ? try JSONText.encode(report) : text())
  }
}
