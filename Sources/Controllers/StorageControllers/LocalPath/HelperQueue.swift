internal import ControllerRuntime

/// The volumes that wait for a helper pod on one node, each once. The namespaces of their claims take turns.
///
/// Invariant: `members` has what `volumes` has.
struct HelperQueue: Sendable {
  private var volumes = FairQueue<String, String>()
  private var members: Set<String> = []

  var isEmpty: Bool { volumes.isEmpty }

  mutating func add(_ volumeName: String, of namespace: String) {
    if members.insert(volumeName).inserted { volumes.append(volumeName, to: namespace) }
  }

  /// Removes the oldest volume of the first eligible namespace, which goes to the back.
  mutating func take(where isEligible: (_ namespace: String) -> Bool) -> String? {
    volumes.popFirst(where: isEligible).flatMap { members.remove($0) }
  }
}
