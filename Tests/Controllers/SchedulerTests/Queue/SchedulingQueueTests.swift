import KubeObject
import Testing

@testable import Scheduler

@Suite struct SchedulingQueueTests {
  private func drain(_ queue: inout SchedulingQueue, at uptime: Duration) -> [String] {
    var names: [String] = []
    while let key = queue.pop(at: uptime) { names.append(key.name) }
    return names
  }

  @Test func podsComeByPriorityAndThenByArrival() {
    var queue = SchedulingQueue()
    for (name, priority) in [("z", 0), ("gone", 9), ("high", 5), ("a", 0)] {
      queue.add(ObjectKey(name: name), priority: priority)
    }
    queue.remove(ObjectKey(name: "gone"))

    #expect(drain(&queue, at: .zero) == ["high", "z", "a"])
    #expect(queue.deadline == nil)
  }

  @Test func aPodThatFailedWithAnErrorWaitsForItsWholeBackoff() {
    var queue = SchedulingQueue()
    queue.add(ObjectKey(name: "web"), priority: 0, notBefore: .seconds(2))

    #expect(drain(&queue, at: .seconds(1)).isEmpty)
    #expect(queue.deadline == .seconds(2))
    #expect(drain(&queue, at: .seconds(2)) == ["web"])
  }

  @Test func thePausedSearchesOfANamespaceReturnOneAtATime() {
    var queue = SchedulingQueue()
    func pause(_ name: String, in namespace: String, notBefore end: Int) {
      queue.addPausedSearch(
        ObjectKey(namespace: namespace, name: name), priority: 0, notBefore: .seconds(end),
        spacing: .seconds(1))
    }
    for name in ["a", "b", "c", "gone"] { pause(name, in: "busy", notBefore: 1) }
    pause("other", in: "quiet", notBefore: 1)
    queue.remove(ObjectKey(namespace: "busy", name: "gone"))

    #expect(drain(&queue, at: .seconds(1)) == ["a", "other"])
    pause("a", in: "busy", notBefore: 2)

    #expect((2...4).map { drain(&queue, at: .seconds($0)) } == [["b"], ["c"], ["a"]])
  }

  @Test func wokenPodsComeAfterNewOnesAndAtALimitedRate() {
    var queue = SchedulingQueue()
    for index in 0..<500 {
      queue.park(ObjectKey(name: "old-\(index)"), priority: 1, until: .podLeft, backoffEnd: .seconds(20))
    }
    queue.wake(after: .storage)
    #expect(queue.deadline == nil)

    queue.wake(after: [.podLeft, .podArrived])
    queue.add(ObjectKey(name: "new"), priority: 0)
    let early = drain(&queue, at: .seconds(10))

    #expect(early.prefix(2) == ["new", "old-0"])
    #expect(early.count == 102)
    #expect(drain(&queue, at: .seconds(20)).count == 399)
  }

  @Test func namespacesTakeTurnsWithinAPriority() {
    var queue = SchedulingQueue()
    for (name, priority) in [("a1", 0), ("a2", 0), ("a3", 0), ("b1", 0), ("b2", 0), ("a4", 1), ("a5", 1)] {
      queue.add(ObjectKey(namespace: String(name.prefix(1)), name: name), priority: priority)
    }

    #expect(drain(&queue, at: .zero) == ["a4", "a5", "a1", "b1", "a2", "b2", "a3"])
  }
}
