import KubeClient
import Testing

@testable import ControllerRuntime

private let start = ContinuousClock.now

@Suite struct WorkQueues {
  @Test("given an item, when it is added again, then it waits once, and comes again after the work on it")
  func duplicates() {
    var core = QueueCore<String>()
    core.add("a")
    core.add("a")
    core.add("b")
    #expect(core.take(start) == "a")
    core.add("a")
    core.add("a")
    #expect(core.take(start) == "b")
    #expect(core.take(start) == nil, "a worker has it")
    core.finish("a")
    #expect(core.take(start) == "a")
    core.finish("a")
    #expect(core.take(start) == nil)
  }

  @Test("given delayed items, then each comes at its earliest time, once")
  func delays() {
    var core = QueueCore<Int>()
    for item in 0..<50 { core.add(item, after: .milliseconds((item * 37) % 50 + 1), start) }
    core.add(7, after: .seconds(9), start)
    core.add(8, after: .milliseconds(1), start)
    var order: [Int] = []
    for time in 0...60 {
      while let item = core.take(start + .milliseconds(time)) {
        order.append(item)
        core.finish(item)
      }
    }
    #expect(order.count == 50 && Set(order).count == 50)
    let rest = order.filter { $0 != 8 }
    #expect(rest == rest.sorted { ($0 * 37) % 50 < ($1 * 37) % 50 })
    #expect(core.take(start + .seconds(10)) == nil)
  }

  @Test("given failures, then an item's pauses double up to the longest, and begin anew when it is forgotten")
  func failures() {
    var core = QueueCore<String>(bucket: TokenBucket(rate: 1000, burst: 1000))
    var pauses: [Duration] = []
    for _ in 0..<20 {
      core.addAfterFailure("a", start)
      pauses.append((core.nextDue ?? start) - start)
      _ = core.take(start + .seconds(2000))
      core.finish("a")
    }
    #expect(pauses[0] == .milliseconds(5) && pauses[3] == .milliseconds(40) && pauses[19] == .seconds(1000))
    core.forget("a")
    core.addAfterFailure("a", start)
    #expect(core.nextDue == start + .milliseconds(5))
  }

  @Test("given workers, when items fail and are added, then each ends well, and no two workers have the same")
  func workers() async {
    let queue = WorkQueue<Int>(QueueCore(bucket: TokenBucket(rate: 10_000, burst: 10_000)))
    let seen = Shared((running: Set<Int>(), tries: [Int: Int](), isDoubled: false))
    await withTaskGroup { group in
      group.addTask {
        await queue.run(workers: 4) { item in
          let tries = seen.withLock { seen in
            if !seen.running.insert(item).inserted { seen.isDoubled = true }
            seen.tries[item, default: 0] += 1
            return seen.tries[item, default: 0]
          }
          await Task.yield()
          _ = seen.withLock { $0.running.remove(item) }
          return tries < 3 ? .failed : .done
        }
      }
      for item in 0..<100 {
        queue.add(item)
        queue.add(item, after: .milliseconds(item % 10))
      }
      _ = await eventually {
        seen.withLock { $0.tries.count == 100 && $0.tries.values.allSatisfy { $0 >= 3 } }
      }
      group.cancelAll()
    }
    #expect(
      seen.withLock { !$0.isDoubled && $0.tries.count == 100 && $0.tries.values.allSatisfy { $0 >= 3 } })
  }
}
