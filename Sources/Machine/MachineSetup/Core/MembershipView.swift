internal import KubeObject
internal import MachineState
internal import MemberTable

/// The store's members and the settings' masters, as one machine has observed them.
struct MembershipView: Sendable {
  struct Member: Sendable, Equatable {
    var id: UInt64
    /// Empty until the member has started.
    var name: String
    /// Nil if its peer URL has a host name.
    var address: IPAddress?
    var isLearner = false
    /// For how long it has neither responded nor been connected to a member that has. Nil if it is up.
    var downFor: Duration?
    /// For how long the observer has known it.
    var knownFor = Duration.zero

    var isUp: Bool { downFor == nil }
    var label: String { name.isEmpty ? address?.text ?? String(id, radix: 16) : name }

    /// A member has a new ID with each new data directory.
    func has(_ id: UInt64) -> Bool { MemberTable.isSameSlot(self.id, id) }
  }

  var members: [Member]
  /// Read before `members`, so a master that is no member has been removed.
  var masters: [ClusterSettings.Master]
  /// The names of the drained masters, which may be switched off at any time.
  var drained: Set<String> = []

  var voters: [Member] { members.filter { !$0.isLearner } }

  /// Whether the store would go on if the master of this name stopped while it is still a member.
  func hasQuorum(without name: String) -> Bool {
    voters.count { $0.isUp && $0.name != name } > voters.count / 2
  }

  /// Returns why the master of this name cannot be removed, or nil if it can.
  func objection(toRemoving name: String) -> String? {
    let rest = voters.filter { $0.name != name }
    guard !rest.isEmpty else { return "it is the only master" }
    guard rest.count(where: { $0.isUp && !drained.contains($0.name) }) <= rest.count / 2 else { return nil }
    if let other = rest.first(where: { drained.contains($0.name) })?.name {
      return "the other masters would have no quorum while \(other) is off. Run `tern undrain \(other)` first"
    }
    let down = rest.filter { !$0.isUp }.map(\.label).joined(separator: ", ")
    return "the other masters would have no quorum. Start or remove those that are down first: \(down)"
  }
}
