import Testing
import Timing

@Suite struct TimeoutTests {
  private enum Failure: Error {
    case timeout, body
  }

  @Test func `a body that returns in time gives its value, however long the timeout`() async throws {
    let value = try await withTimeout(.seconds(Int64.max), throwing: Failure.timeout) { 7 }

    #expect(value == 7)
  }

  @Test func `a body that fails in time gives its error`() async {
    await #expect(throws: Failure.body) {
      try await withTimeout(.seconds(3600), throwing: Failure.timeout) { () -> Int in throw Failure.body }
    }
  }

  @Test(arguments: [Duration.milliseconds(1), .seconds(-1)])
  func `a body that takes too long is cancelled`(timeout: Duration) async {
    await #expect(throws: Failure.timeout) {
      try await withTimeout(timeout, throwing: Failure.timeout) { try await Task.sleep(for: .seconds(3600)) }
    }
  }
}
