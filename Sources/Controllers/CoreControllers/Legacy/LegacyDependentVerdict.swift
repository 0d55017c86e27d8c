internal import KubeClient
internal import KubeObject

/// What becomes of an object that has owners.
enum LegacyDependentVerdict: Sendable, Equatable {
  case keep
  /// It stays, for it belongs to others, too; but no longer to these.
  case disown([String])
  /// `unblocks`: its own dependents end as well, and one of them may wait for it in turn; so it no longer
  /// holds up its owners, or all would wait for ever.
  case delete(DeleteOptions.Propagation, unblocks: Bool)

  enum Owner: Sendable {
    case there
    case gone
    /// It ends after its dependents.
    case ending
  }

  static func of(
    _ object: JSONValue, owners: [(uid: String, state: Owner)], hasDependents: Bool, hasEndingDependents: Bool
  ) -> LegacyDependentVerdict {
    guard !owners.isEmpty else { return .keep }
    let left = owners.filter { if case .there = $0.state { false } else { true } }
    if left.count < owners.count { return left.isEmpty ? .keep : .disown(left.map(\.uid)) }
    let isAwaited = owners.contains { if case .ending = $0.state { true } else { false } }
    if isAwaited, hasDependents { return .delete(.foreground, unblocks: hasEndingDependents) }
    // Whoever set a finalizer for its dependents meant it.
    let finalizers = (object.at("metadata", "finalizers")?.array ?? []).compactMap(\.string)
    if finalizers.contains(LegacyOwnerGraph.orphanFinalizer) { return .delete(.orphan, unblocks: false) }
    if finalizers.contains(LegacyOwnerGraph.foregroundFinalizer) {
      return .delete(.foreground, unblocks: false)
    }
    return .delete(.background, unblocks: false)
  }
}
