internal import Host

enum Blocking {
  /// Runs `body` on a thread, and returns nil if it has not finished in time. The thread is then left behind,
  /// because a system call on a failing disk cannot be interrupted.
  static func run<Value: Sendable>(within timeout: Duration, _ body: @escaping @Sendable () -> Value) async
    -> Value?
  {
    let (results, continuation) = AsyncStream.makeStream(of: Value.self)
    Task { try await BlockingThread.run { _ = continuation.yield(body()) } }
    let timer = Task {
      try await Task.sleep(for: timeout)
      continuation.finish()
    }
    defer { timer.cancel() }
    for await result in results { return result }
    return nil
  }
}
