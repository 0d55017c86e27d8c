internal import Host

/// Lets the supervisor notice a worker thread that hangs in the middle of a job. An idle one needs no timer.
struct WorkerWatch {
  private let pulse: Heartbeat.Pulse?

  init() { self.init(heartbeat: Heartbeat.process) }

  init(heartbeat: Heartbeat?) {
    pulse = heartbeat?.makePulse()
    pulse?.suspend()
  }

  /// The process is silent from its next heartbeat until `job` returns. So it must not wait for space or for a client.
  func run<Value, Failure>(_ job: () throws(Failure) -> Value) throws(Failure) -> Value {
    pulse?.beat()
    defer { pulse?.suspend() }
    return try job()
  }
}
