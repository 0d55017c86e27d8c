import Testing

@testable import MachineCertificates

@Suite struct RotationTimeoutTests {
  @Test func `pods get half of a step's time after the machines, and only once`() {
    var podTimeout = RotationTimeout(timeout: .seconds(60))
    let pods = PublishedBundle.Laggards(optional: ["pod"])
    let both = PublishedBundle.Laggards(required: ["node"], optional: ["pod"])

    #expect(podTimeout.awaited(of: pods, at: .seconds(0)) == ["pod"])
    #expect(podTimeout.awaited(of: both, at: .seconds(100)) == ["node"])
    #expect(podTimeout.awaited(of: pods, at: .seconds(101)) == ["pod"])
    #expect(podTimeout.awaited(of: pods, at: .seconds(130)) == ["pod"] && podTimeout.skipped.isEmpty)
    #expect(podTimeout.awaited(of: pods, at: .seconds(131)) == [] && podTimeout.skipped == ["pod"])

    #expect(podTimeout.awaited(of: both, at: .seconds(150)) == ["node"])
    #expect(podTimeout.awaited(of: pods, at: .seconds(151)) == [])
  }
}
