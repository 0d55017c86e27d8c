import KubeStorage
import TestSupport
import Testing

@testable import WatchCache

@Suite struct RevisionGateTests {
  private let gate = RevisionGate()
  private let time = VirtualScheduler()
  private let now = ContinuousClock.now

  /// Waits for as many seconds as the revision says.
  private func wait(for revision: Int64, isCancelled: Bool = false) -> VirtualTask<Bool> {
    time.start(isCancelled: isCancelled) { await gate.wait(for: revision, until: now + .seconds(revision)) }
  }

  @Test func `each waiter ends by its own revision, deadline or cancellation, and all by a close`() {
    let waiters = (1...4).map { wait(for: $0) }

    gate.reach(1)
    gate.expire(now + .seconds(2))
    waiters[3].cancel()

    #expect(waiters.map(\.value) == [true, false, nil, false] && gate.hasWaiters)
    #expect(wait(for: 1).value == true && wait(for: 2, isCancelled: true).value == false)
    gate.close()
    #expect(waiters[2].value == false && wait(for: 2).value == false && !gate.hasWaiters)
  }
}
