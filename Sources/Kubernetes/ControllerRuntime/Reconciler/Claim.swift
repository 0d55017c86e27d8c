internal import KubeClient
internal import KubeHelpers
package import KubeObject
package import KubeTypes

/// What a controller owns, and which objects it must adopt or release because of their labels.
///
/// An owner that is being deleted neither adopts nor releases, and an object that is being deleted is not
/// adopted.
package struct Claim<Child: ResourceView> {
  /// The most objects that change hands in one plan. Their changes queue the owner for the rest.
  private static var batchLimit: Int { 500 }

  /// The objects that the owner controls and selects, in the order of the candidates.
  package private(set) var owned: [Child] = []
  private var adoptions: [APIRequest] = []
  private var releases: [APIRequest] = []
  private let ownerUID: String
  private let ownerRead: APIRequest

  /// Sorts the candidates. `finalizers` are added on adoption and removed on release.
  package init<Owner: ResourceView>(
    by owner: Owner, among candidates: [Child], finalizers: [String] = [], selects: (Child) -> Bool
  ) {
    ownerUID = owner.uid
    ownerRead = .get(Owner.resource, owner.key)
    let (namespace, isDeleting) = (owner.namespace, owner.isDeleting)
    for child in candidates where child.namespace == namespace {
      if let controller = child.controller {
        guard controller.uid == ownerUID else { continue }
        if selects(child) {
          owned.append(child)
        } else if !isDeleting, releases.count < Self.batchLimit {
          releases.append(Self.release(child, from: ownerUID, finalizers: finalizers))
        }
      } else if !isDeleting, adoptions.count < Self.batchLimit, !child.isDeleting, selects(child) {
        adoptions.append(Self.adopt(child, by: OwnerReference(controller: owner), finalizers: finalizers))
      }
    }
  }

  /// The plan that settles ownership, or nil if it is settled. The owner must do nothing else until then,
  /// because it would miscount.
  package func plan<Step>(resumingAt step: (Adoption) -> Step) -> ReconcilePlan<Step>? {
    if adoptions.isEmpty, releases.isEmpty { return nil }
    var plan = ReconcilePlan<Step>()
    if adoptions.isEmpty {
      plan.send(all: releases)
    } else {
      plan.send(ownerRead)
      plan.resume(at: step(Adoption(ownerUID: ownerUID, patches: releases + adoptions)))
    }
    return plan
  }

  private static func adopt(_ child: Child, by owner: OwnerReference, finalizers: [String]) -> APIRequest {
    var metadata: JSONValue = ["ownerReferences": [owner.json]]
    if !finalizers.isEmpty { metadata["finalizers"] = .strings(finalizers) }
    return .patch(child, .strategicMerge, ["metadata": metadata])
  }

  private static func release(_ child: Child, from ownerUID: String, finalizers: [String]) -> APIRequest {
    var metadata: JSONValue = ["ownerReferences": [["$patch": "delete", "uid": .string(ownerUID)]]]
    if !finalizers.isEmpty { metadata["$deleteFromPrimitiveList/finalizers"] = .strings(finalizers) }
    return .patch(child, .strategicMerge, ["metadata": metadata])
  }
}

/// An adoption that waits for a live read of the owner.
///
/// The cache may show the orphans of a deleted owner before it shows the deletion. Adopting them again would
/// hand them to the garbage collector.
package struct Adoption: Sendable {
  let ownerUID: String
  let patches: [APIRequest]

  /// Adopts if the response shows the same owner, and not being deleted.
  package func plan<Step>(after responses: [APIResponse]) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    switch responses.first {
    case .success(let json):
      let owner = Unstructured(json)
      if owner.uid == ownerUID, !owner.isDeleting { plan.send(all: patches) }
    case .failure(let status) where status.code != 404:
      plan.retry(because: "cannot check the owner before adopting: \(status.message)")
    default: break
    }
    return plan
  }
}

extension Cache {
  /// The objects that `owner` controls, followed by the orphans of its namespace.
  package func claimCandidates<Child: ResourceView>(_ type: Child.Type, for owner: some ResourceView)
    -> [Child]
  {
    list(type, controlledBy: owner.uid) + orphans(type, in: owner.namespace)
  }
}

extension Watches {
  /// Queues the owners that select an object when it appears without a controller, loses it, or gets other
  /// labels.
  package mutating func adopts<Child: ResourceView, Owner: ResourceView>(
    _ child: Child.Type, for owner: Owner.Type, selector: @escaping @Sendable (Owner) -> LabelSelector?
  ) {
    trigger(child) { change, cache in
      guard !change.isControlled, let new = change.new, !new.isDeleting else { return [] }
      if let old = change.old, old.uid == new.uid, old.controller == nil, old.labels == new.labels {
        return []
      }
      let labels = new.labels
      return cache.list(Owner.self, in: new.namespace).filter { selector($0)?.matches(labels) ?? false }.map(
        \.key)
    }
  }
}
