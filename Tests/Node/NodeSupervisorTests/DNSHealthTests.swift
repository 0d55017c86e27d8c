import Testing

@testable import NodeSupervisor

@Suite struct DNSHealthTests {
  @Test func `a server is unavailable from its third failure in a row until it runs steadily`() {
    var health = DNSHealth()
    var verdicts: [Bool?] = []

    for heartbeats in [0, 9, 2, 9, 10, 0, 0] {
      for _ in 0..<heartbeats { health.heartbeat() }
      health.failed()
      verdicts.append(health.isAvailable)
    }

    #expect(verdicts == [nil, nil, false, false, true, true, false])
  }
}
