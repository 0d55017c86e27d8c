import ArgumentParser
import Console
import Host
import Reporting

package enum OutputFormat: String, CaseIterable, ExpressibleByArgument, Sendable {
  case text, json

  /// Prints a report to standard output in this format.
  package func print(_ report: some Encodable, text: @autoclosure () -> String) throws {
    if self == .json { StandardOutput.print(try JSONText.encode(report)) } else { Message.print(text()) }
  }
}
