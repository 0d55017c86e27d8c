import Reporting
import Testing

@Suite("Tables, numbers and charts")
struct ReportingTests {
  @Test("given cells of different widths, then columns are aligned and lines have no trailing spaces")
  func table() {
    var table = Table([("NAME", .left), ("N", .right), ("NOTE", .left)])
    table.add(["a", "100", ""])
    table.add(["longer", "2", "x"])

    #expect(table.text() == "NAME      N  NOTE\na       100\nlonger    2  x")
  }

  @Test(
    "given a number, then rounding carries and keeps leading zeros",
    arguments: [(9.999, "10.00"), (1.05, "1.05"), (-0.001, "0.00"), (-2.5, "-2.50")])
  func fixed(_ number: Double, _ text: String) {
    #expect(Text.fixed(number, 2) == text)
  }

  @Test("given a quantity, then it is shown in the largest unit that fits")
  func units() {
    #expect([999, 1_500, 2_000_000].map(Text.microseconds) == ["999 µs", "1.50 ms", "2.00 s"])
    #expect([1_023, 1_536, 3 << 30].map(Text.bytes) == ["1023 B", "1.5 KiB", "3.0 GiB"])
    #expect([999, -1_234_567].map(Text.grouped) == ["999", "-1,234,567"])
  }

  @Test("given a maximum, then the axis covers it with a few ticks", arguments: [0.5, 7, 8_933, 1e7])
  func scale(_ maximum: Double) {
    let scale = LineChart.scale(to: maximum)

    #expect(scale.top >= maximum)
    #expect(scale.values.first == 0 && scale.values.last == scale.top)
    #expect((3...7).contains(scale.values.count))
  }

  @Test("given markup in a title, then it is escaped in the SVG")
  func escaping() {
    let chart = LineChart(
      title: "a<b&c", x: 0, y: 0, width: 9, height: 9, horizontal: [], vertical: [], lines: [])

    #expect(LineChart.drawing([chart], width: 9, height: 9).contains(">a&lt;b&amp;c</text>"))
  }
}
