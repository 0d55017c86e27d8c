/// A thread with a queue that it drains whole: while it works on one batch the next one gathers, so that a
/// lone job never waits for company and a crowd shares one wake-up.
///
/// It is specialized for the two workers that every write passes, because generic code looks up metadata for
/// each use of an array.
///
/// `@unchecked Sendable`: `jobs`, `isStopping` and `isPausing` are touched only under `lock`.
final class BatchWorker<Job: Sendable>: Worker, @unchecked Sendable {
  private let lock = ConditionLock()
  private var jobs: [Job] = []
  private var isStopping = false
  private var isPausing = false
  private let thread: PosixThread

  /// Starts the thread. `handle` runs on it alone.
  init(name: String, handle: @escaping ([Job]) -> WorkerPause?) {
    thread = PosixThread(name: name)
    let handler = Handler(handle: handle)
    thread.start { self.run(handler) }
  }

  /// What runs on the thread and nowhere else, which is why it may hold what is not Sendable.
  private struct Handler: @unchecked Sendable {
    let handle: ([Job]) -> WorkerPause?
  }

  @_specialize(where Job == Applier.Job) @_specialize(where Job == LogWriter.Job)
  func submit(_ job: Job) {
    let wakes = lock.withLock {
      let wakes = jobs.isEmpty && !isPausing
      if !isStopping { jobs.append(job) }
      return wakes
    }
    if wakes { lock.signal() }
  }

  func stop() {
    lock.withLock { isStopping = true }
    lock.signal()
    thread.join()
  }

  @_specialize(where Job == Applier.Job) @_specialize(where Job == LogWriter.Job)
  private func run(_ handler: Handler) {
    var pause: WorkerPause?
    // The two arrays take turns, because a new one costs an allocation and a lookup of its generic type.
    var batch: [Job] = []
    while true {
      let isLast = lock.withLock {
        isPausing = pause?.endsWithJob == false
        // A signal for a job that was taken already must not end the pause.
        while let pause, !isStopping, isPausing || jobs.isEmpty, lock.wait(milliseconds: pause.milliseconds) {
        }
        isPausing = false
        while pause == nil && jobs.isEmpty && !isStopping { lock.wait() }
        swap(&jobs, &batch)
        return isStopping
      }
      if batch.isEmpty && pause == nil { return }
      pause = handler.handle(batch)
      batch.removeAll(keepingCapacity: true)
      if isLast { pause = nil }
    }
  }
}
