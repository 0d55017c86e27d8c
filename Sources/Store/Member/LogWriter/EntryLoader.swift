internal import Raft
internal import WriteAheadLog

/// Reads entries that Raft no longer caches from the log, for peers that lag and for an applier that does.
final class EntryLoader: Sendable {
  private struct Job: Sendable {
    var range: ClosedRange<LogIndex>
    var maxBytes: Int
    var completion: @Sendable ([Entry]?) -> Void
  }

  private let worker: any Worker<Job>

  /// After a failed read, `onFailure` is called in place of its completion.
  init(log: WriteAheadLog, platform: any Platform, onFailure: @escaping @Sendable (any Error) -> Void) {
    worker = platform.startWorker("log-reader") { (jobs: [Job]) in
      for job in jobs {
        do {
          job.completion(
            try log.read(from: job.range.lowerBound, through: job.range.upperBound, maxBytes: job.maxBytes))
        } catch {
          onFailure(error)
        }
      }
      return nil
    }
  }

  /// `completion` runs on the loader's thread. It gets nil if the entries were compacted.
  func load(_ range: ClosedRange<LogIndex>, maxBytes: Int, completion: @escaping @Sendable ([Entry]?) -> Void)
  {
    worker.submit(Job(range: range, maxBytes: maxBytes, completion: completion))
  }

  func stop() {
    worker.stop()
  }
}
