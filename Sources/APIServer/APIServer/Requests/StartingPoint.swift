internal import KubeObject
internal import Synchronization

/// What a replica has to learn from the store before it may say "no". Clients take "forbidden" and "not
/// found" for the truth, and act upon it; so who is there too early is asked to come again.
package final class StartingPoint: Sendable {
  /// Resources whose objects decide who may do what, as far as they aren't known.
  private let unknownRules: Atomic<Int>
  private let knowsDefinitions = Atomic(false)

  package init(rules: Int) { unknownRules = Atomic(rules) }

  package func learntRules() { unknownRules.subtract(1, ordering: .releasing) }
  package func learntDefinitions() { knowsDefinitions.store(true, ordering: .releasing) }

  /// 503 while some rules are unknown. To be read before deciding: the last of them may come meanwhile.
  var insteadOfDenial: APIStatus? {
    guard unknownRules.load(ordering: .acquiring) > 0 else { return nil }
    return .serviceUnavailable("the server doesn't know all roles yet, please try again", retryAfter: 1)
  }

  /// Throws what upstream says then, with one second to wait in place of five: a start takes less.
  func checkKnowsPaths() throws(APIStatus) {
    guard !knowsDefinitions.load(ordering: .acquiring) else { return }
    throw .serviceUnavailable(
      "the request has been made before all known HTTP paths have been installed, please try again",
      retryAfter: 1)
  }
}
