import Dispatch
import NIOCore
import TestSupport

/// An event loop that shares its thread and its time with the tasks of a test.
final class VirtualLoop: EventLoop {
  let time = VirtualScheduler()

  var inEventLoop: Bool { time.isCurrent }
  var now: NIODeadline { .uptimeNanoseconds(0) + TimeAmount(time.elapsed) }

  func execute(_ task: @escaping @Sendable () -> Void) { time.execute(task) }

  func scheduleTask<T>(deadline: NIODeadline, _ task: @escaping @Sendable () throws -> T) -> Scheduled<T> {
    scheduleTask(in: deadline - now, task)
  }

  func scheduleTask<T>(in delay: TimeAmount, _ task: @escaping @Sendable () throws -> T) -> Scheduled<T> {
    let promise = makePromise(of: T.self)
    let cancel = time.schedule(after: Duration(delay)) {
      promise.assumeIsolated().completeWith(Result(catching: task))
    }
    return Scheduled(promise: promise, cancellationTask: cancel)
  }

  func shutdownGracefully(queue: DispatchQueue, _ callback: @escaping @Sendable ((any Error)?) -> Void) {
    callback(nil)
  }
}
