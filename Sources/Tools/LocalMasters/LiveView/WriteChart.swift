import Reporting
import StoreMonitor

/// The rate and the latency of writes, with a column for each sample and the newest at the right. The axis below
/// marks each election.
struct WriteChart {
  /// A line for each of the two, and the axis.
  static let leastHeight = 3
  private static let labelWidth = 10
  private static let bars: [Character] = [" ", "▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"]

  private let points: [StoreView.Point]
  private let elections: [StoreView.Mark]
  private let columns: Int

  init(_ view: StoreView, width: Int) {
    columns = max(0, width - Self.labelWidth - 2)
    points = view.series.suffix(columns)
    elections = view.marks.filter { $0.kind == .election && $0.term != 1 }
  }

  func lines(height: Int) -> [String] {
    guard height >= Self.leastHeight else { return [] }
    let lower = (height - 1) * 2 / 5 + (height == Self.leastHeight ? 1 : 0)
    return plot("writes/s", points.map(\.writesPerSecond), height - 1 - lower, .green, Text.rate)
      + plot("p99", points.map(\.p99Milliseconds), lower, .cyan, Text.milliseconds) + [axis]
  }

  /// The top line is labelled with the value of a full bar. No positive value is invisible.
  private func plot(
    _ title: String, _ values: [Double?], _ height: Int, _ color: TextStyle, _ format: (Double) -> String
  ) -> [String] {
    let values = values.map { $0?.isFinite == true ? max(0, $0 ?? 0) : 0 }
    let top = values.max() ?? 0
    let eighths = values.map { $0 > 0 ? Int(($0 / top * Double(8 * height)).rounded(.up)) : 0 }
    return (0..<height).map { line in
      let showsScale = line == 0 && height > 1 && top > 0
      let label = showsScale ? format(top) : line == min(1, height - 1) ? title : ""
      let bars = eighths.map { Self.bars[min(8, max(0, $0 - 8 * (height - 1 - line)))] }
      return (Text.padded(label, Self.labelWidth, .right) + (showsScale ? " ┤" : " │")).styled(.dim)
        + String(repeating: " ", count: columns - bars.count) + String(bars).styled(color)
    }
  }

  private var axis: String {
    var cells = [String](repeating: "─", count: columns)
    for mark in elections where mark.time > points.first?.time ?? .max {
      guard let index = points.firstIndex(where: { $0.time >= mark.time }) else { continue }
      cells[columns - points.count + index] = "▲"
    }
    let span = points.last.map { Double($0.time - points[0].time) / 1000 } ?? 0
    let label = points.count == columns ? "last \(Text.fixed(span, 0)) s" : ""
    let stretches = cells.joined().split(separator: "▲", omittingEmptySubsequences: false)
    return (Text.padded(label, Self.labelWidth, .right) + " └").styled(.dim)
      + stretches.map { String($0).styled(.dim) }.joined(separator: "▲".styled(.yellow))
  }
}
