import Testing

@testable import ContainerRuntime

@Suite struct ConcurrencyLimitTests {
  @Test func `a task waits for room, and leaves the queue when it is cancelled`() async throws {
    let limit = ConcurrencyLimit(1)
    let (started, signal) = AsyncStream.makeStream(of: Void.self)
    let holder = Task {
      try await limit.run {
        signal.finish()
        try await Task.sleep(for: .seconds(600))
      }
    }
    for await _ in started {}
    let impatient = Task { try await limit.run { 1 } }
    let patient = Task { try await limit.run { 2 } }

    impatient.cancel()
    await #expect(throws: CancellationError.self) { try await impatient.value }
    holder.cancel()

    #expect(try await patient.value == 2)
  }
}
