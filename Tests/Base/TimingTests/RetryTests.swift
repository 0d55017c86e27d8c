import Testing
import Timing

@Suite struct RetryTests {
  private struct Failure: Error, Equatable { var attempt: Int }

  @Test func `it returns the first success, and reports the failures before it`() async throws {
    var (attempts, reported) = (0, [Int]())

    let value = try await retry(
      upTo: .seconds(600), onFailure: { error, _ in reported.append(error.attempt) }
    ) {
      () throws(Failure) -> Int in
      attempts += 1
      guard attempts == 3 else { throw Failure(attempt: attempts) }
      return attempts
    }

    #expect(value == 3 && reported == [1, 2])
  }

  @Test func `it throws the last error when the time is up`() async {
    await #expect(throws: Failure(attempt: 1)) { try await retry(upTo: .zero) { throw Failure(attempt: 1) } }
  }

  @Test func `it ends with its task`() async {
    let task = Task { try await retry(upTo: .seconds(86400)) { throw Failure(attempt: 1) } }

    task.cancel()

    await #expect(throws: Failure(attempt: 1)) { try await task.value }
  }
}
