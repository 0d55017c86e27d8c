internal import Dispatch

/// Runs blocking work on a thread that ends when it is idle. Unless one is given, each job has its own queue, so that
/// one pod's large volume holds up no other pod.
func performFileWork<Value: Sendable>(
  on queue: DispatchQueue? = nil, _ body: @escaping @Sendable () throws(PodEnvironmentError) -> Value
) async throws(PodEnvironmentError) -> Value {
  let queue = queue ?? DispatchQueue(label: "pod-files")
  let result: Result<Value, PodEnvironmentError> = await withCheckedContinuation { continuation in
    queue.async { continuation.resume(returning: Result(catching: body)) }
  }
  return try result.get()
}
