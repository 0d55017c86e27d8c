import DequeModule
import Testing

@testable import WatchCache

struct DequeCapacityTests {
  @Test("given a deque far below its peak, when it shrinks, then it keeps its elements in order")
  func shrinks() {
    var deque = Deque(0..<1000)
    var peakCount = deque.count

    deque.removeFirst(500)
    deque.shrinkIfSparse(peakCount: &peakCount)
    #expect(peakCount == 1000)

    deque.removeFirst(400)
    deque.shrinkIfSparse(peakCount: &peakCount)
    #expect(peakCount == 100)
    #expect(Array(deque) == Array(900..<1000))
  }
}
