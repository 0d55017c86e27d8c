internal import HTTP
internal import Host
internal import Inotify
internal import KubeObject
internal import NIOCore
internal import NIOPosix
internal import Synchronization
internal import SystemPackage
internal import Timing

/// `/containerLogs`.
struct LogEndpoint: Sendable {
  /// How often a follower asks whether its container still runs. It starts again from the shortest interval when
  /// the log is closed, since the runtime reports the exit a little later.
  private static let checkInterval = Backoff(initial: .milliseconds(20), maximum: .seconds(5))
  /// How often a follower reads its file if it cannot be watched.
  private static let pollInterval = Duration.milliseconds(250)

  let backend: any KubeletBackend
  let files: NIOThreadPool
  let watcher: DirectoryWatcher?
  let loop: any EventLoop

  func respond(_ target: Route.Target, _ query: QueryItems) async throws(RequestFailure) -> WebResponse {
    let clock = Clocks.realtimeNanoseconds().quotientAndRemainder(dividingBy: 1_000_000_000)
    let options = try LogOptions(
      query, now: Timestamp(seconds: Int64(clock.quotient), nanoseconds: Int(clock.remainder)))
    let pod = try await backend.pod(target)
    guard pod.anyContainer(named: target.container) != nil else {
      throw RequestFailure(
        404, "container \(goQuoted(target.container)) not found in pod \(goQuoted(target.pod))")
    }
    let id = try pod.logContainerID(named: target.container, previous: options.isPrevious)
    do {
      let path = try await backend.logPath(containerID: id)
      let reader = try await files.runIfActive { try LogReader(path: path, options: options) }
      return .stream(status: 200, headers: ["content-type": "text/plain"]) { writer in
        if options.follows {
          try await follow(reader, at: path, containerID: id, writer)
        } else {
          try await copy(reader, to: writer)
        }
      }
    } catch {
      throw RequestFailure(400, "unable to retrieve container logs for \(id): \(error)")
    }
  }

  /// Sends what the file has now, as fast as the client takes it.
  private func copy(_ reader: LogReader, to writer: any WebWriter) async throws {
    while let output = try await files.runIfActive({ try reader.next() }) {
      if !output.isEmpty { try await writer.write(output) }
    }
  }

  /// Returns when the container has ended and all of its log is sent.
  private func follow(_ reader: LogReader, at path: String, containerID: String, _ writer: any WebWriter)
    async throws
  {
    let (wakeups, wakeup) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    let wasClosed = Atomic(false)
    let subscription = watcher?.subscribe(to: FilePath(path).removingLastComponent().string) { isClose in
      if isClose { wasClosed.store(true, ordering: .relaxed) }
      wakeup.yield()
    }
    defer { if let subscription { watcher?.cancel(subscription) } }
    let maximum = subscription == nil ? Self.pollInterval : Self.checkInterval.maximum
    let backoff = Backoff(initial: Self.checkInterval.initial, maximum: maximum)
    var interval = backoff.initial
    var nextCheck = NIODeadline.distantPast
    var iterator = wakeups.makeAsyncIterator()
    while true {
      try await copy(reader, to: writer)
      if reader.isFinished { return }
      if wasClosed.exchange(false, ordering: .relaxed) {
        (interval, nextCheck) = (backoff.initial, .distantPast)
      }
      if nextCheck <= .now() {
        // Containers run on while the runtime restarts, so an error doesn't end the log.
        if (try? await backend.isRunning(containerID: containerID)) == false {
          return try await copy(reader, to: writer)
        }
        nextCheck = .now() + TimeAmount(interval)
        interval = backoff.delay(after: interval)
      }
      let timer = loop.scheduleTask(deadline: nextCheck) { _ = wakeup.yield() }
      await iterator.next()
      timer.cancel()
      try Task.checkCancellation()
    }
  }
}
