import Dispatch
import NIOCore
import NIOPosix
import Testing

@testable import APIServer

@Suite struct EventLoopCheckTests {
  @Test(.timeLimit(.minutes(1)), arguments: [Fitness.Progress.advancing, .stuck])
  func `a loop that computes advances, and one that is blocked does not`(expected: Fitness.Progress)
    async throws
  {
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let (check, release) = (EventLoopCheck(group), DispatchSemaphore(value: 0))
    #expect(check.advance() == .passed)
    try await group.next().submit {}.get()

    group.next().execute {
      while release.wait(timeout: expected == .stuck ? .distantFuture : .now()) == .timedOut {}
    }
    // A thread that waits for a core looks blocked for a moment, and one that is about to block looks busy.
    var seen = 0
    while seen < 10 {
      if check.advance() == expected { seen += 1 }
      try await Task.sleep(for: .milliseconds(5))
    }
    release.signal()
    try await group.next().submit {}.get()

    #expect(check.advance() == .passed)
    try await group.shutdownGracefully()
  }
}
