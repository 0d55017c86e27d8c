import Testing

@testable import APIServer

@Suite struct FitnessTests {
  private var fitness = Fitness(at: .zero)
  private var now = Duration.zero

  /// Runs rounds in which these checks pass at once, and returns the verdict before each round and at the end.
  @discardableResult
  private mutating func run(_ rounds: Int, passing checks: [Fitness.Check]) -> [Fitness.Verdict] {
    var verdicts: [Fitness.Verdict] = []
    for _ in 0..<rounds {
      now += .milliseconds(400)
      verdicts.append(fitness.verdict(at: now))
      for check in checks { fitness.recordSuccess(of: check, startedAt: now, at: now) }
    }
    return verdicts + [fitness.verdict(at: now)]
  }

  @Test(arguments: Fitness.Check.allCases)
  mutating func `a check may fail once, but not twice in a row`(check: Fitness.Check) {
    let others = Fitness.Check.allCases.filter { $0 != check }

    let once = run(1, passing: others) + run(3, passing: Fitness.Check.allCases)
    let lasting = run(3, passing: others)

    #expect(once.allSatisfy { $0 == .fit })
    #expect(lasting.last == .unfit(check))
  }

  @Test mutating func `after a pause only a later check of all caches makes the server fit`() {
    now = .seconds(60)
    #expect(fitness.verdict(at: now) == .unfit(.eventLoops))
    // A response from before the pause says nothing about the present.
    fitness.recordSuccess(of: .eventLoops, startedAt: now, at: now)
    fitness.recordSuccess(of: .store, startedAt: .zero, at: now)
    #expect(fitness.verdict(at: now) == .unfit(.store))

    fitness.recordSuccess(of: .store, startedAt: now, at: now)
    fitness.recordSuccess(of: .caches, startedAt: now - .milliseconds(1), at: now)

    #expect(fitness.verdict(at: now) == .catchingUp && fitness.needsAllCaches)
    #expect(run(1, passing: Fitness.Check.allCases).last == .fit)
    #expect(!fitness.needsAllCaches)
  }

  @Test mutating func `a server that does not catch up in two seconds is unfit`() {
    now = .seconds(60)

    let verdicts = run(7, passing: [.eventLoops, .store])

    #expect(verdicts[1] == .catchingUp && verdicts.last == .unfit(.caches))
  }

  @Test mutating func `a cache that always lags by two seconds keeps the server unfit`() {
    run(3, passing: [.eventLoops, .store])
    for _ in 0..<5 {
      fitness.recordSuccess(of: .caches, startedAt: now - .seconds(2), at: now)

      let verdicts = run(5, passing: [.eventLoops, .store])

      #expect(verdicts.allSatisfy { $0 == .unfit(.caches) })
    }
  }
}
