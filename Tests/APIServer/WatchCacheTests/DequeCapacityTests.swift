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

  @Test(arguments: [(255, 1, false), (256, 63, true), (256, 64, false)])
  func `only a large deque at less than a quarter of its peak shrinks`(peak: Int, count: Int, shrinks: Bool) {
    var (deque, peakCount) = (Deque(0..<peak), peak)
    deque.removeFirst(peak - count)
    let storage = deque.withContiguousStorageIfAvailable(\.baseAddress)

    deque.shrinkIfSparse(peakCount: &peakCount)

    let hasMoved = deque.withContiguousStorageIfAvailable(\.baseAddress) != storage
    #expect(hasMoved == shrinks)
  }
}
