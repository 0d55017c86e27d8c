import NIOCore
import Testing

@testable import Member

@Suite struct `The delay before a mark` {
  @Test func `grows with slow syncs and fades with fast ones`() {
    var delay = MarkDelay()

    let delays = [1, 50, 1000, 1, 1, 60_000].map { (sync: Int64) in
      delay.synced(in: .milliseconds(sync))
      return delay.milliseconds
    }

    #expect(delays == [20, 20, 4000, 2000, 1000, 10_000])
  }
}
