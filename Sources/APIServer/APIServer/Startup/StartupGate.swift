internal import KubeObject
internal import Synchronization

/// What a replica has to learn from the store before it may say "no". Clients take "forbidden" and "not
/// found" for the truth, and act upon it; so who is there too early is asked to come again.
final class StartupGate: Sendable {
  /// Resources whose objects decide who may do what, as far as they aren't known.
  private let unsyncedAuthorizationResources: Atomic<Int>
  private let hasSyncedCRDs = Atomic(false)

  init(authorizationResources: Int) { unsyncedAuthorizationResources = Atomic(authorizationResources) }

  func markAuthorizationResourceSynced() { unsyncedAuthorizationResources.subtract(1, ordering: .releasing) }
  func markCRDsSynced() { hasSyncedCRDs.store(true, ordering: .releasing) }

  /// 503 while some rules are unknown. To be read before deciding: the last of them may come meanwhile.
  var insteadOfDenial: APIStatus? {
    guard unsyncedAuthorizationResources.load(ordering: .acquiring) > 0 else { return nil }
    return .serviceUnavailable(
      "the authorization caches have not synced yet, please try again", retryAfter: 1)
  }

  /// Throws what upstream says then, with one second to wait in place of five: a start takes less.
  func checkKnowsPaths() throws(APIStatus) {
    guard !hasSyncedCRDs.load(ordering: .acquiring) else { return }
    throw .serviceUnavailable(
      "the request has been made before all known HTTP paths have been installed, please try again",
      retryAfter: 1)
  }
}
