/// The volumes that wait for a helper pod on one node. The namespaces of their claims take turns.
///
/// Invariant: `turns` has each key of `volumes` once, no list is empty, and `members` has what the lists have.
struct HelperQueue: Sendable {
  private var turns: [String] = []
  private var volumes: [String: ArraySlice<String>] = [:]
  private var members: Set<String> = []

  var isEmpty: Bool { turns.isEmpty }

  mutating func add(_ volumeName: String, of namespace: String) {
    guard members.insert(volumeName).inserted else { return }
    if volumes[namespace] == nil { turns.append(namespace) }
    volumes[namespace, default: []].append(volumeName)
  }

  /// Removes the oldest volume of the first eligible namespace, which goes to the back.
  mutating func take(where isEligible: (_ namespace: String) -> Bool) -> String? {
    guard let index = turns.firstIndex(where: isEligible) else { return nil }
    let namespace = turns.remove(at: index)
    guard let name = volumes[namespace]?.popFirst() else { preconditionFailure("a turn without a volume") }
    if volumes[namespace]?.isEmpty == true { volumes[namespace] = nil } else { turns.append(namespace) }
    members.remove(name)
    return name
  }
}
