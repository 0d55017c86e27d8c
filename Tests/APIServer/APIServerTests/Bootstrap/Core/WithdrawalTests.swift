import FailureDetection
import Testing

@testable import APIServer

@Suite struct WithdrawalTests {
  private final class Script {
    var withdrawal = Withdrawal()
    var now = Duration.zero
    var othersHealthySince: Duration? = .zero
    var isAlone = false

    init() { _ = run(.fit, for: 5000) }

    func run(_ condition: ServerCondition, for milliseconds: Int) -> [Withdrawal.Output] {
      (0..<milliseconds / 100).flatMap { _ in
        now += .milliseconds(100)
        let health = now - (othersHealthySince ?? now)
        return withdrawal.observe(
          .init(condition: condition, othersHealth: health, isAlone: isAlone), at: now)
      }
    }
  }

  private let script = Script()

  @Test func `an unfit server drains until it has been fit for half a second`() {
    #expect(script.run(.unfit, for: 1000).isEmpty)
    #expect(script.run(.unfit, for: 100) == [.stepAside, .drain])
    #expect(script.run(.inTransition, for: 2000) == [.drain, .drain])

    #expect(script.run(.fit, for: 400).isEmpty && !script.withdrawal.mayJoin(.fit, isAlone: false))
    #expect(script.run(.fit, for: 100) == [.resume] && script.withdrawal.mayJoin(.fit, isAlone: false))
  }

  @Test func `a server stays while no other is healthy, and while it recovers after them`() {
    script.othersHealthySince = nil
    #expect(script.run(.unfit, for: 10_000).isEmpty)

    script.othersHealthySince = script.now

    #expect(script.run(.unfit, for: 1900).isEmpty)
    #expect(script.run(.unfit, for: 100) == [.stepAside, .drain])
  }

  @Test func `a server that was paused gets time to recover`() {
    _ = script.run(.unfit, for: 100)

    script.now += .milliseconds(1500)

    #expect(script.run(.unfit, for: 1900).isEmpty)
  }

  @Test func `the last server returns although it is unfit`() {
    _ = script.run(.unfit, for: 1500)

    script.isAlone = true

    #expect(script.run(.unfit, for: 5000) == [.resume] && script.withdrawal.mayJoin(.unfit, isAlone: true))
  }
}
