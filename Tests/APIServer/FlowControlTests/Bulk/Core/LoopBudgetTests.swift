import Testing

@testable import FlowControl

struct LoopBudgetTests {
  @Test func `slow steps bar their own flow for the rest of the second, and fast ones are free`() {
    let (slow, fast) = (FlowKey(name: "slow"), FlowKey(name: "fast"))
    var budget = LoopBudget()
    for _ in 0..<1000 { budget.charge(fast, step: 500_000, at: 0) }
    budget.charge(slow, step: 15_000_000, at: 0)
    #expect(budget.admits(slow, at: 1))

    budget.charge(slow, step: 5_000_000, at: 1)

    #expect(!budget.admits(slow, at: 999_999_999))
    #expect(budget.admits(fast, at: 2))
    #expect(budget.admits(slow, at: 1_000_000_000))
  }
}
