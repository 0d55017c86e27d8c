import Testing

@testable import TLS

final class HandshakeBudgetTests {
  private var budget = HandshakeBudget(rate: 100)

  /// Returns how many of 500 attempts are admitted.
  private func flood(from address: String, second: UInt64 = 1) -> Int {
    (0..<500).count { _ in budget.admit(address, second: second) }
  }

  @Test func `an address gets half of the rate in each second, and others the reserve`() {
    let admitted = ["a", "b", "c", "a"].map { flood(from: $0) }

    #expect(admitted == [50, 50, 2, 0])
    #expect(flood(from: "a", second: 2) == 50)
  }

  @Test func `many strangers are bounded together, and take nothing from a trusted address`() {
    budget.trust("peer")

    let strangers = (0..<80).map { flood(from: "\($0)") }.reduce(0, +)

    #expect(strangers == 200)
    #expect(flood(from: "peer") == 50)
  }
}
