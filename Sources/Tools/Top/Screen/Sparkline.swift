/// A chart of one line, with a character for each value.
enum Sparkline {
  private static let bars: [Character] = ["▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"]

  /// Scales the bars to the largest value. Zero is `_` and an unknown value `?`, so that a pause of the
  /// writes stands out from a low rate.
  static func text(_ values: [Double?]) -> String {
    let top = values.compactMap { $0 }.filter(\.isFinite).max() ?? 0
    return String(
      values.map { value -> Character in
        guard let value, value.isFinite else { return "?" }
        guard value > 0 else { return "_" }
        return bars[min(Int(value / top * Double(bars.count)), bars.count - 1)]
      })
  }
}
