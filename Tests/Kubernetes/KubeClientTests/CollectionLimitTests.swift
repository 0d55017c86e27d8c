import Synchronization
import TestSupport
import Testing

@testable import KubeClient

@Suite struct CollectionLimitTests {
  @Test func `a collection waits at its limit, and holds up no other`() async throws {
    let limit = CollectionLimit()
    let entered = Mutex(0)
    func count() -> Int { entered.withLock { $0 } }
    let enter: @Sendable () async -> Void = {
      await limit.enter("a")
      entered.withLock { $0 += 1 }
    }

    for _ in 0..<20 { Task { await enter() } }
    try await eventually { count() >= 16 }
    await limit.enter("b")

    #expect(count() == 16)
    for _ in 0..<4 { limit.leave("a") }
    try await eventually { count() == 20 }
  }
}
