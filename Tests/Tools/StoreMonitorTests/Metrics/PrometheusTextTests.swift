import Testing

@testable import StoreMonitor

@Suite("Prometheus text")
struct PrometheusTextTests {
  @Test("given several series of one name, then their values are summed, whatever the labels contain")
  func labels() {
    let page = PrometheusText(
      """
      # HELP requests 100 of them
      requests{verb="GET",path="a b} 5"} 2
      requests{verb="PUT"} 3 1700000000
      bytes 1.5e3
      """)

    #expect(page["requests"] == 5)
    #expect(page.count("bytes") == 1_500)
  }

  @Test(
    "given a value that is no count, then there is none", arguments: ["-1", "NaN", "+Inf", "1e30", "x", ""])
  func invalidCount(_ value: String) {
    #expect(PrometheusText("n \(value)\n").count("n") == nil)
  }
}
