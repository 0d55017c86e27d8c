internal import ComponentMetrics
internal import KubeClient
internal import KubeObject

extension KubeClient {
  /// Counts a request once with all its attempts, under the first server's name.
  func counting<Value>(
    _ method: String, isWatch: Bool = false,
    _ request: () async throws(APIStatus) -> (code: Int, value: Value)
  ) async throws(APIStatus) -> Value {
    let start = ContinuousClock.now
    func record(_ code: Int?) {
      ClientMetrics.process.record(
        method, host: servers[0].host, port: servers[0].port, code: code,
        duration: isWatch ? nil : .now - start)
    }
    do throws(APIStatus) {
      let (code, value) = try await request()
      record(code)
      return value
    } catch {
      if !error.isCancelled { record(error.isUnreachable ? nil : error.code) }
      throw error
    }
  }
}
