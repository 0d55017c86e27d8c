import Testing

@testable import ContainerRuntime

@Suite struct PullQueueTests {
  @Test func `a stalled pull makes way for the next`() async throws {
    let queue = PullQueue(maxParallel: 1, slowAfter: .milliseconds(1))
    let (started, signal) = AsyncStream.makeStream(of: Void.self)
    let stalled = Task {
      try await queue.run(image: "stalled", namespace: "a") {
        signal.finish()
        try await Task.sleep(for: .seconds(600))
      }
    }
    for await _ in started {}

    let pulled = try await queue.run(image: "good", namespace: "a") { "id" }

    stalled.cancel()
    #expect(pulled == "id")
    await #expect(throws: CancellationError.self) { try await stalled.value }
  }

  @Test func `a pull that times out gets twice as long the next time`() async {
    let queue = PullQueue(maxParallel: 1, firstTimeout: .milliseconds(1))

    for milliseconds in [1, 2, 4, 8, 16, 16] {
      let error = await #expect(throws: TimeoutError.self) {
        try await queue.run(image: "large", namespace: "a") { try await Task.sleep(for: .seconds(600)) }
      }

      #expect(error?.timeout == .milliseconds(milliseconds))
    }
  }
}
