import Dispatch
import NIOCore
import NIOEmbedded

/// A client's loop that runs each task at once, as another thread may before the consensus loop has ended its turn.
final class EagerEventLoop: EventLoop, @unchecked Sendable {
  private let timers: EmbeddedEventLoop

  init(timers: EmbeddedEventLoop) {
    self.timers = timers
  }

  var inEventLoop: Bool { true }
  var now: NIODeadline { timers.now }

  func execute(_ task: @escaping @Sendable () -> Void) { task() }

  func scheduleTask<T>(deadline: NIODeadline, _ task: @escaping @Sendable () throws -> T) -> Scheduled<T> {
    timers.scheduleTask(deadline: deadline, task)
  }

  func scheduleTask<T>(in delay: TimeAmount, _ task: @escaping @Sendable () throws -> T) -> Scheduled<T> {
    timers.scheduleTask(in: delay, task)
  }

  func shutdownGracefully(queue: DispatchQueue, _ callback: @escaping @Sendable ((any Error)?) -> Void) {
    callback(nil)
  }
}
