package import NIOCore

package protocol DeadlineHolder: AnyObject {
  /// Must not change while `Deadlines` keeps it.
  var deadline: NIODeadline { get }
  /// Where `Deadlines` keeps it; −1 when it doesn't.
  var deadlineIndex: Int { get set }
  func deadlinePassed()
}

/// The deadlines of the calls under way, on one loop. A sweep now and then instead of a timer each: nearly all
/// calls end long before theirs, and adding and removing must cost next to nothing.
package final class Deadlines {
  /// How late a deadline may be noticed.
  static let period: TimeAmount = .milliseconds(20)
  /// A sweep stays on the loop's list when its connection is gone, so none is far ahead.
  private static let maxPause: TimeAmount = .seconds(1)

  private let eventLoop: any EventLoop
  package private(set) var holders: [any DeadlineHolder] = []
  /// No holder's deadline is before this.
  private var earliest = NIODeadline.distantFuture
  private var sweep: (time: NIODeadline, task: Scheduled<Void>)?
  private var isStopped = false

  package init(_ eventLoop: any EventLoop) {
    self.eventLoop = eventLoop
  }

  package func add(_ holder: any DeadlineHolder) {
    guard holder.deadline < .distantFuture, !isStopped else { return }
    holder.deadlineIndex = holders.count
    holders.append(holder)
    earliest = min(earliest, holder.deadline)
    if let sweep, sweep.time - Self.period <= holder.deadline { return }
    schedule()
  }

  package func remove(_ holder: any DeadlineHolder) {
    let index = holder.deadlineIndex
    guard index >= 0 else { return }
    holder.deadlineIndex = -1
    let last = holders.removeLast()
    if index < holders.count {
      holders[index] = last
      last.deadlineIndex = index
    }
  }

  package func stop() {
    isStopped = true
    sweep?.task.cancel()
  }

  private func schedule() {
    sweep?.task.cancel()
    let now = NIODeadline.now()
    let pause = min(max(earliest - now, Self.period), Self.maxPause)
    // One weak reference would slow down all reference counting of this object, which every call uses.
    sweep = (now + pause, eventLoop.assumeIsolated().scheduleTask(in: pause) { self.swept() })
  }

  private func swept() {
    sweep = nil
    let now = NIODeadline.now()
    if earliest <= now {
      for holder in holders.filter({ $0.deadline <= now }) { holder.deadlinePassed() }
      earliest = holders.lazy.map(\.deadline).min() ?? .distantFuture
    }
    if !holders.isEmpty, !isStopped, sweep == nil { schedule() }
  }
}
