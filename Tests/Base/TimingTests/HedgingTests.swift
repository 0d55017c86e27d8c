import Testing
import Timing

@Suite struct HedgingTests {
  private struct Failure: Error {}

  @Test func `a slow attempt outlasts the start and the failure of later ones`() async throws {
    let (starts, recorder) = AsyncStream.makeStream(of: Int.self)

    let later = try await hedge(upTo: 3, every: .milliseconds(1)) { number -> Set<Int> in
      guard number > 0 else { return await starts.prefix(2).reduce(into: []) { $0.insert($1) } }
      recorder.yield(number)
      throw Failure()
    }

    #expect(later == [1, 2])
  }

  @Test func `a success ends the attempts that hang`() async throws {
    let winner = try await hedge(upTo: 3, every: .milliseconds(1)) { number in
      if number < 2 { try await Task.sleep(for: .seconds(3600)) }
      return number
    }

    #expect(winner == 2)
  }

  @Test func `the failure of the only attempt is thrown at once`() async {
    await #expect(throws: Failure.self) {
      try await hedge(upTo: 3, every: .seconds(3600)) { _ -> Int in throw Failure() }
    }
  }
}
