import Member
import Sockets
import Testing

struct DescriptorBudgetTests {
  @Test(arguments: [128, 256, 1024, 4096, 65_536, 1 << 20, Int.max])
  func `connections to all ports leave the reserve untouched`(limit: Int) {
    let budget = DescriptorBudget(limit: limit)

    let connections = budget.clientConnections + budget.metricsConnections + budget.peerConnections

    #expect(connections + 3 * ConnectionLimit.overshoot + budget.reserved <= limit)
    #expect(budget.reserved >= 64 && budget.peerConnections >= 16)
  }

  @Test func `clients get most of the usual limit`() {
    #expect(DescriptorBudget(limit: 1024).clientConnections == 648)
  }
}
