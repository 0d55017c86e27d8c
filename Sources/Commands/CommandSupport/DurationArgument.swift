import ArgumentParser
import StoreConfiguration

/// The value of a duration flag: a number of seconds (`300`, `0.5`), or Go's form (`5m0s`, `500ms`).
package struct DurationArgument: ExpressibleByArgument, ExpressibleByIntegerLiteral, Hashable, Sendable {
  /// The sentence that `--help` of a command with duration flags includes.
  package static let help = "A duration is a number of seconds, or has units as in 500ms, 1.5s or 5m0s."

  package let duration: Duration

  package init(integerLiteral seconds: Int) { duration = .seconds(seconds) }

  package init?(argument: String) {
    if let seconds = Double(argument) {
      guard (0..<1e9).contains(seconds) else { return nil }
      duration = .seconds(seconds)
    } else {
      guard let parsed = Quantities.duration(argument) else { return nil }
      duration = parsed
    }
  }

  package var seconds: Double { duration / .seconds(1) }

  /// Rounded up.
  package var wholeSeconds: Int { Int(seconds.rounded(.up)) }

  package var defaultValueDescription: String { "\(duration.components.seconds)s" }
}
