internal import Host

/// Lets the supervisor notice a worker thread that hangs in the middle of a job. An idle one needs no timer.
struct WorkerWatch {
  var heartbeat = Heartbeat.process

  /// The process is silent from its next heartbeat until `job` returns. So it must not wait for space or for a client.
  func run<Value, Failure>(_ job: () throws(Failure) -> Value) throws(Failure) -> Value {
    let pulse = heartbeat?.makePulse()
    defer { withExtendedLifetime(pulse) {} }
    // Otherwise short jobs without a gap between them would silence it too.
    pulse?.beat()
    return try job()
  }
}
