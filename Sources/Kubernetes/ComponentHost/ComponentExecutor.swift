internal import ControllerRuntime
internal import HTTP
internal import Host
internal import KubeClient
internal import KubeObject
internal import NIOCore

/// The event loop on which a component, its connections and its tasks all run, so that nothing crosses threads.
struct ComponentExecutor: Sendable {
  let loop: any EventLoop
  private let tasks: LoopTaskExecutor

  init(_ loop: any EventLoop) {
    self.loop = loop
    tasks = LoopTaskExecutor(loop)
  }

  var uptime: Duration { Clocks.uptime }
  var time: ComponentTime { ComponentTime(now: .now(), uptime: uptime) }

  @discardableResult
  func start<Value: Sendable>(_ body: @escaping @Sendable () async -> Value) -> Task<Value, Never> {
    Task.detached(executorPreference: tasks, operation: body)
  }

  /// Runs the body and its child tasks on the loop, as part of the caller's task.
  func prefer(_ body: @Sendable () async throws -> Void) async throws {
    try await withTaskExecutorPreference(tasks, operation: body)
  }

  /// Polls, which is good enough for a shutdown.
  func wait(upTo timeout: Duration, until condition: () -> Bool) async {
    let deadline = uptime + timeout
    while !condition(), uptime < deadline { try? await Task.sleep(for: .milliseconds(2)) }
  }

  /// Runs the body on the loop, for a caller on any thread.
  func run<Value: Sendable>(_ body: @escaping @Sendable () async -> Value) async -> Value {
    await start(body).value
  }
}
