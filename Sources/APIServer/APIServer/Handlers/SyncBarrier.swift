internal import HTTP
internal import KubeAccess
internal import KubeObject
internal import KubeStorage
internal import Registry
internal import WatchCache

/// `/debug/synced`: responds when this server's caches and informers reflect every write before the request.
struct SyncBarrier: Sendable {
  static let path = "/debug/synced"

  let context: ServerContext
  let authenticator: Authenticator

  /// Throws 504, which names what lags, after `timeout`.
  func respond(_ call: APICall, timeout: Duration) async throws(APIStatus) -> WebResponse {
    guard call.request.method == "GET" else { throw .methodNotAllowed }
    let deadline = ContinuousClock.now + timeout
    try await waitForStartup(until: deadline)
    let revision = try await waitForCaches(of: context.stores[0], until: deadline)
    for store in context.stores.dropFirst() { _ = try await waitForCaches(of: store, until: deadline) }
    // A token whose service account or pod is gone would otherwise be accepted for some more seconds.
    authenticator.forgetVerifiedTokens()
    let body: JSONValue = ["revision": .integer(revision)]
    return Responses.body(200, contentType: "application/json", body.encoded())
  }

  /// Returns the revision that they have reached.
  private func waitForCaches(
    of store: ConnectedStore, until deadline: ContinuousClock.Instant
  ) async throws(APIStatus) -> Int64 {
    let outcome: CacheBarrier.Outcome
    do throws(StoreFailure) {
      outcome = try await CacheBarrier.wait(
        for: { context.handlers.current.caches(of: store) }, in: store.client, until: deadline)
    } catch {
      throw error.readStatus
    }
    guard outcome.lagging.isEmpty else {
      throw .timeout("not synced to revision \(outcome.revision): " + outcome.lagging.joined(separator: ", "))
    }
    return outcome.revision
  }

  /// The server listens before its informers have started, and the caches know only of those that have.
  private func waitForStartup(until deadline: ContinuousClock.Instant) async throws(APIStatus) {
    while true {
      let names = context.informerProgress.unstarted.map(CacheInformer.name)
      if names.isEmpty { return }
      guard ContinuousClock.now < deadline, (try? await Task.sleep(for: .milliseconds(10))) != nil else {
        throw .timeout("not started: " + names.sorted().joined(separator: ", "))
      }
    }
  }
}
