internal import KubeClient
internal import KubeTypes

/// What has become of an owner.
enum OwnerState: Sendable {
  case present
  case absent
  /// It is being deleted in the foreground, and waits for its dependents.
  case waiting

  init(_ owner: ObjectMeta) { self = owner.pendingPropagation == .foreground ? .waiting : .present }
}

/// What to do with an object that has owners.
enum DependentVerdict: Sendable, Equatable {
  case keep
  /// It stays, because it has other owners, but loses its references to those with these UIDs.
  case disown([String])
  /// With `unblocks` it first stops blocking its owners. One of its own dependents is waiting for dependents too,
  /// and in a cycle of owners all would wait for ever.
  case delete(DeleteOptions.Propagation, unblocks: Bool)

  /// - Parameter states: One for each of the object's owner references.
  init(_ object: ObjectMeta, owners states: [OwnerState], hasDependents: Bool, hasWaitingDependents: Bool) {
    let lost = zip(object.ownerReferences, states).filter { $1 != .present }.map(\.0.uid)
    if lost.isEmpty {
      self = .keep
    } else if lost.count < states.count {
      self = .disown(lost)
    } else if states.contains(.waiting), hasDependents {
      self = .delete(.foreground, unblocks: hasWaitingDependents)
    } else {
      self = .delete(object.requestedPropagation ?? .background, unblocks: false)
    }
  }
}

/// The finalizers with which the API server leaves the dependents of an object to the garbage collector.
enum PropagationFinalizer {
  static let foreground = "foregroundDeletion"
  static let orphan = "orphan"
}

extension ObjectMeta {
  /// The propagation that the object's finalizers ask for.
  var requestedPropagation: DeleteOptions.Propagation? {
    let finalizers = finalizers
    if finalizers.contains(PropagationFinalizer.orphan) { return .orphan }
    return finalizers.contains(PropagationFinalizer.foreground) ? .foreground : nil
  }

  /// The propagation that the object's deletion is waiting for.
  var pendingPropagation: DeleteOptions.Propagation? { deletionTimestamp == nil ? nil : requestedPropagation }
}
