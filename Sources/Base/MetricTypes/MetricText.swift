/// A page in the Prometheus text exposition format, version 0.0.4.
package struct MetricText: Sendable {
  package enum Kind: String, Sendable {
    case counter
    case gauge
    case histogram
  }

  package private(set) var bytes: [UInt8] = []

  package init() {}

  /// Starts a metric family. Its samples must follow before the next family starts.
  package mutating func family(_ name: String, _ kind: Kind, _ help: String) {
    bytes += "# HELP \(name) \(help)\n# TYPE \(name) \(kind.rawValue)\n".utf8
  }

  /// Writes one sample. `labels` is the text between the braces, with its values ``escaped(_:)``.
  package mutating func sample(_ name: String, _ labels: String, _ value: Double) {
    sample(name, labels, formatted: Self.number(value))
  }

  mutating func sample(_ name: String, _ labels: String, formatted value: String) {
    bytes += (labels.isEmpty ? "\(name) \(value)\n" : "\(name){\(labels)} \(value)\n").utf8
  }

  static func number(_ value: Double) -> String {
    value == value.rounded() && abs(value) < 1e15 ? String(Int(value)) : String(value)
  }

  /// Escapes a label value, so that a client's text cannot end the label or the line.
  package static func escaped(_ value: String) -> String {
    var result = String.UnicodeScalarView()
    // By scalars: a quote with a combining mark, or a newline after a carriage return, is part of a Character.
    for scalar in value.unicodeScalars {
      if scalar == "\"" || scalar == "\\" || scalar == "\n" { result.append("\\") }
      result.append(scalar == "\n" ? "n" : scalar)
    }
    return String(result)
  }
}
