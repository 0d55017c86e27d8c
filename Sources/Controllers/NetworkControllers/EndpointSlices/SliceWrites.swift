internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// The requests that bring the EndpointSlices of one Service or one Endpoints object up to date.
struct SliceWrites {
  private var updates: [APIRequest] = []
  private var creations: [APIRequest] = []
  private var deletions: [APIRequest] = []
  /// The slices that are written, with the pods that they gain or lose. A new one has no name yet.
  private(set) var affectedSlices: [(name: String, movedPods: Set<String>)] = []

  /// - Parameters:
  ///   - foreign: Slices to delete besides the obsolete ones.
  ///   - isCurrent: Whether the metadata of a stored slice needs no change.
  ///   - decorate: Sets the labels and annotations of a slice that is written.
  init(
    _ packing: SlicePacking, owner: some ResourceView, deleting foreign: [EndpointSlice] = [],
    isCurrent: (EndpointSlice) -> Bool, decorate: (inout EndpointSlice) -> Void
  ) {
    for draft in packing.drafts {
      if let stored = draft.stored, !draft.isChanged, isCurrent(stored.slice) { continue }
      var slice = draft.stored?.slice ?? Self.emptySlice(of: owner)
      if !slice.isOwned(by: owner.uid) {
        slice.metadata.ownerReferences = [OwnerReference(controller: owner)]
      }
      slice.addressType = draft.group.addressType
      slice.endpoints = draft.endpoints.map(\.view)
      if draft.stored?.group != draft.group { slice.ports = draft.group.ports.map(\.slicePort) }
      decorate(&slice)
      let pods = Set(draft.endpoints.compactMap(\.target?.name))
      affectedSlices.append(
        (slice.name, pods.symmetricDifference(draft.stored?.endpoints.compactMap(\.target?.name) ?? [])))
      if draft.stored != nil {
        updates.append(.update(slice))
      } else if !owner.isDeleting {
        // The garbage collector would delete a new slice of an owner that is being deleted, again and again.
        creations.append(.create(slice))
      }
    }
    for slice in packing.obsolete.map(\.slice) + foreign {
      deletions.append(.delete(slice))
      affectedSlices.append((slice.name, slice.podNames))
    }
  }

  var isEmpty: Bool { updates.isEmpty && creations.isEmpty && deletions.isEmpty }

  /// Updates go first, so that a creation that is refused cannot keep a failed pod in service. Deletions go last,
  /// so that an endpoint that moves is never missing.
  func send(in plan: inout Plan, onFailure: FailureEvent? = nil) {
    plan.send(all: updates, onFailure: onFailure, despiteFailures: true)
    plan.send(all: creations, onFailure: onFailure, ignoring: { $0.isNamespaceTerminating })
    plan.send(all: deletions, onFailure: onFailure, despiteFailures: true)
  }

  private static func emptySlice(of owner: some ResourceView) -> EndpointSlice {
    let name = owner.name
    return .with {
      $0.metadata.generateName = name.utf8.count < 253 ? name + "-" : name
      $0.metadata.namespace = owner.namespace
    }
  }
}

extension EndpointSlice {
  func isOwned(by uid: String) -> Bool { metadata.ownerReferences.contains { $0.uid == uid } }

  /// Returns the Service that the slice belongs to, if it has this manager and is not being deleted.
  func service(managedBy manager: String) -> ObjectKey? {
    let labels = labels
    guard labels[NetworkLabel.sliceManagedBy] == manager, let name = labels[NetworkLabel.serviceName],
      !name.isEmpty, !isDeleting
    else { return nil }
    return ObjectKey(namespace: namespace, name: name)
  }
}
