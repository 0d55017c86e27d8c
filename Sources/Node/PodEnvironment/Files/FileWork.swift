internal import Dispatch

/// Runs blocking work on a thread that ends when it is idle. Each job has its own queue, so that one pod's large
/// volume holds up no other pod.
func performFileWork<Value: Sendable>(_ body: @escaping @Sendable () throws(PodEnvironmentError) -> Value)
  async throws(PodEnvironmentError) -> Value
{
  let result: Result<Value, PodEnvironmentError> = await withCheckedContinuation { continuation in
    DispatchQueue(label: "pod-files").async { continuation.resume(returning: Result(catching: body)) }
  }
  return try result.get()
}
