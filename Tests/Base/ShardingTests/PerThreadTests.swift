import Foundation
import Sharding
import Testing

/// Returns when `body` has ended on each of `count` new threads.
func onThreads(_ count: Int, _ body: @escaping @Sendable (Int) -> Void) async {
  await withTaskGroup { group in
    for number in 0..<count {
      group.addTask {
        await withCheckedContinuation { continuation in
          Thread.detachNewThread {
            body(number)
            continuation.resume()
          }
        }
      }
    }
  }
}

@Suite struct PerThreadTests {
  @Test(arguments: [1, 8, 100])
  func `no count is lost, also when threads have to share values`(threads: Int) async {
    let counts = PerThread(0)

    await onThreads(threads) { _ in for _ in 0..<1000 { counts.withOwn { $0 += 1 } } }

    #expect(counts.merged(by: +=) == threads * 1000)
  }

  @Test func `threads have different values`() async {
    let counts = PerThread(0)

    await onThreads(8) { _ in counts.withOwn { $0 += 1 } }

    var values = 0
    counts.forEach { _ in values += 1 }
    #expect(values > 1)
  }

  @Test func `the values end with their owner`() {
    final class Content: Sendable {}
    var values: PerThread<Content?>? = PerThread(nil)
    weak var content: Content?
    values?.withOwn {
      $0 = Content()
      content = $0
    }
    #expect(content != nil)

    values = nil

    #expect(content == nil)
  }
}
