import Glibc
import Primitives

/// Runs long work that blocks. Swift's global executor has one thread for each CPU, so on a machine with one CPU a
/// task that blocks stops all others, including those that it may be waiting for.
package enum BlockingThread {
  /// Runs `body` on a new thread, which ends with it. Cancelling the task does not interrupt it.
  package static func run<Value: Sendable>(_ body: sending @escaping () throws -> Value) async throws -> Value
  {
    try await withCheckedThrowingContinuation { continuation in
      let code = start { continuation.resume(with: Result(catching: body)) }
      guard code != 0 else { return }
      continuation.resume(
        throwing: CommandFailure("cannot start a thread: \(errnoText(code))"))
    }
  }

  /// Returns the error code of pthread_create(3). Only the new thread may use what `body` captures.
  static func start(_ body: @escaping () -> Void) -> Int32 {
    let job = Unmanaged.passRetained(Job(body))
    var thread = pthread_t()
    let code = pthread_create(
      &thread, nil,
      { context in
        if let context { Unmanaged<Job>.fromOpaque(context).takeRetainedValue().body() }
        return nil
      }, job.toOpaque())
    if code == 0 { pthread_detach(thread) } else { job.release() }
    return code
  }
}

private final class Job {
  let body: () -> Void

  init(_ body: @escaping () -> Void) { self.body = body }
}
