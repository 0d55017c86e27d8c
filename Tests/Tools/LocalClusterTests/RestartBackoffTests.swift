import Testing

@testable import LocalCluster

@Suite struct RestartBackoffTests {
  @Test func `the delay doubles up to a limit, and a stable run resets it`() {
    var backoff = RestartBackoff()

    let delays = (0..<8).map { _ in backoff.exited(at: .seconds(1)) / .seconds(1) }
    #expect(delays == [0.5, 1, 2, 4, 8, 16, 30, 30])
    #expect(!backoff.isDue(at: .seconds(30)) && backoff.isDue(at: .seconds(31)))

    backoff.started(at: .seconds(31))
    #expect(!backoff.isDue(at: .seconds(100)))
    let delay = backoff.exited(at: .seconds(100))
    #expect(delay == .milliseconds(500))
  }
}
