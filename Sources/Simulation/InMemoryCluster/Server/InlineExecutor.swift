internal import DequeModule
internal import KubeObject

/// Runs asynchronous code to its end on the calling thread.
///
/// The registry's verbs are asynchronous because a real store is. Over a store in memory they wait for nothing, so
/// this executor can give them a synchronous and deterministic face. One thread uses it at a time.
final class InlineExecutor: TaskExecutor, @unchecked Sendable {
  private final class Outcome<Value>: @unchecked Sendable {
    var result: Result<Value, APIStatus>?
  }

  private var jobs: Deque<UnownedJob> = []

  func enqueue(_ job: consuming ExecutorJob) { jobs.append(UnownedJob(job)) }

  func run<Value>(_ body: @escaping @Sendable () async throws(APIStatus) -> Value) throws(APIStatus) -> Value
  {
    let outcome = Outcome<Value>()
    Task.detached(executorPreference: self) {
      do throws(APIStatus) {
        outcome.result = .success(try await body())
      } catch {
        outcome.result = .failure(error)
      }
    }
    while let job = jobs.popFirst() { job.runSynchronously(on: asUnownedTaskExecutor()) }
    guard let result = outcome.result else {
      preconditionFailure("the registry waited for a timer or another thread, which a seed cannot replay")
    }
    return try result.get()
  }
}
