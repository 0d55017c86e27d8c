import Testing

@testable import MachineCertificates

@Suite struct RotationPatienceTests {
  @Test func `pods get half of a step's time after the machines, and only once`() {
    var patience = RotationPatience(timeout: .seconds(60))
    let pods = PublishedBundle.Laggards(optional: ["pod"])
    let both = PublishedBundle.Laggards(required: ["node"], optional: ["pod"])

    #expect(patience.awaited(of: pods, at: .seconds(0)) == ["pod"])
    #expect(patience.awaited(of: both, at: .seconds(100)) == ["node"])
    #expect(patience.awaited(of: pods, at: .seconds(101)) == ["pod"])
    #expect(patience.awaited(of: pods, at: .seconds(130)) == ["pod"] && patience.skipped.isEmpty)
    #expect(patience.awaited(of: pods, at: .seconds(131)) == [] && patience.skipped == ["pod"])

    #expect(patience.awaited(of: both, at: .seconds(150)) == ["node"])
    #expect(patience.awaited(of: pods, at: .seconds(151)) == [])
  }
}
