import NodeLiveness
import Testing

@Suite struct NeighborReportTests {
  @Test func `the stored text is read and written back unchanged`() {
    let stored = "b=avoided,c.example.com=lost,d=heard"

    let report = NeighborReport(stored)

    #expect(report.findings == ["b": .avoided, "c.example.com": .lost, "d": .heard])
    #expect(report.text == stored)
    #expect(["b", "c.example.com", "d", "e"].map { report.callsSilent($0) } == [true, true, false, false])
  }

  @Test(arguments: [
    ("", ""), (",=,=lost,b=", ""), ("b=slow,c=lost", "c=lost"), ("b=lost=1,c,d=lost", "d=lost"),
    ("a=lost,b=lost,c=lost,d=lost,e=lost", "a=lost,b=lost,c=lost,d=lost"),
  ])
  func `malformed, unknown and surplus items are ignored`(text: String, expected: String) {
    #expect(NeighborReport(text).text == expected)
  }

  @Test(arguments: [(253, 4), (5000, 0)])
  func `the size limit admits the longest names of Nodes`(length: Int, expected: Int) {
    let items = (1...4).map { String(repeating: "\($0)", count: length) + "=avoided" }

    #expect(NeighborReport(items.joined(separator: ",")).findings.count == expected)
  }
}
