import Reporting

/// Times as the reports have them.
enum Milliseconds {
  static func of(_ duration: Duration) -> Double { (duration / .microseconds(1)).rounded() / 1000 }

  static func median(of values: [Double]) -> Double? {
    guard !values.isEmpty else { return nil }
    let sorted = values.sorted()
    return (sorted[(sorted.count - 1) / 2] + sorted[sorted.count / 2]) / 2
  }

  static func text(_ value: Double) -> String { "\(Text.grouped(Int(value.rounded()))) ms" }
}
