import Testing

@testable import Top

@Suite struct SparklineTests {
  @Test func `bars are scaled to the largest value, and a pause differs from a low or unknown rate`() {
    #expect(Sparkline.text([800, 400, 1, 0, nil, .nan]) == "█▅▁_??")
  }

  @Test func `an idle store has a flat line`() {
    #expect(Sparkline.text([0, 0]) == "__")
  }
}
