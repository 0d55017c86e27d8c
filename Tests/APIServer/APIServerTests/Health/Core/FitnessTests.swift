import Testing

@testable import APIServer

@Suite struct FitnessTests {
  private var fitness = Fitness(at: .zero)
  private var now = Duration.zero

  /// Returns the verdict after each round.
  @discardableResult
  private mutating func run(
    _ rounds: Int, loops: Fitness.Progress = .passed, caches: Fitness.Progress = .passed,
    reachesStore: Bool = true
  ) -> [Fitness.Verdict] {
    (0..<rounds).map { _ in
      now += .milliseconds(400)
      fitness.record(loops: loops, caches: caches, reachesStore: reachesStore, at: now)
      return fitness.verdict(at: now)
    }
  }

  @Test mutating func `a check may be stuck for one round, but not for two`() {
    let once = run(1, loops: .stuck, caches: .stuck) + run(1)
    let (caches, loops) = (run(2, caches: .stuck), run(2, loops: .stuck))

    #expect(once == [.fit, .fit] && caches == [.fit, .unfit(.caches)] && loops.last == .unfit(.eventLoops))
  }

  @Test mutating func `a busy server stays fit, but not one in an endless loop`() {
    let busy = run(50, loops: .advancing, caches: .stuck) + run(1) + run(50, caches: .advancing) + run(1)
    let endless = run(80, loops: .advancing)

    #expect(busy.allSatisfy { $0 == .fit } && endless.last == .unfit(.eventLoops))
  }

  @Test mutating func `after a pause the server catches up, and is never unfit`() {
    now = .milliseconds(1500)

    let verdicts =
      [fitness.verdict(at: now)] + run(1, loops: .stuck, caches: .stuck) + run(3, caches: .stuck) + run(1)
    #expect(verdicts.allSatisfy { $0 == .catchingUp } && fitness.needsAllCaches)

    #expect(run(1) == [.fit] && !fitness.needsAllCaches)
  }

  @Test mutating func `a server that gets the store back and does not catch up in two seconds is unfit`() {
    let cutOff = run(10, caches: .stuck, reachesStore: false)

    let verdicts = run(6, caches: .stuck)

    #expect(cutOff.allSatisfy { $0 == .unfit(.store) })
    #expect(verdicts[4] == .catchingUp && verdicts[5] == .unfit(.caches))
  }

  @Test mutating func `a cache that has stalled and goes on lagging keeps the server unfit`() {
    run(3, caches: .stuck)

    let verdicts = (0..<5).flatMap { _ in run(1) + run(5, caches: .advancing) }

    #expect(verdicts.allSatisfy { $0 == .unfit(.caches) } && fitness.needsAllCaches)
    #expect(run(2).last == .fit)
  }
}
