internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// A Deployment with its ReplicaSets. Its methods change the ReplicaSets in memory, and the controller then
/// writes each changed one once.
struct Rollout {
  let deployment: Deployment
  let bounds: RolloutBounds
  /// The ReplicaSets as cached, from the oldest to the newest.
  let cached: [ReplicaSet]
  /// The same ReplicaSets as they should become.
  private(set) var sets: [ReplicaSet]
  /// The place of the ReplicaSet that has the Deployment's template. It is found by content, not by hash, so
  /// that those made by another controller manager are kept.
  let newIndex: Int?
  private var edited: Set<Int> = []

  init(_ deployment: Deployment, sets: [ReplicaSet]) {
    self.deployment = deployment
    bounds = RolloutBounds(deployment.spec)
    cached = sets.sorted { $0.ageOrder < $1.ageOrder }
    self.sets = cached
    let template = deployment.spec.template.withoutHash
    let images = template.spec.containers.map(\.image)
    // Most old templates differ in an image, which is much cheaper to see.
    newIndex = cached.firstIndex {
      $0.spec.template.spec.containers.map(\.image) == images && $0.templateWithoutHash == template
    }
    guard let newIndex else { return }
    let refreshed = refreshed(cached[newIndex])
    if refreshed.annotations != cached[newIndex].annotations
      || refreshed.spec.minReadySeconds != cached[newIndex].spec.minReadySeconds
    {
      self.sets[newIndex] = refreshed
      edited.insert(newIndex)
    }
  }

  var newSet: ReplicaSet? { newIndex.map { sets[$0] } }
  var oldIndices: [Int] { sets.indices.filter { $0 != newIndex } }
  var activeIndices: [Int] { sets.indices.filter { sets[$0].size > 0 } }

  /// The ReplicaSets to write. Those that shrink come first, so that a failure in between leaves no excess.
  var changes: [(old: ReplicaSet, new: ReplicaSet)] {
    let all = edited.sorted().map { (old: cached[$0], new: sets[$0]) }
    return all.filter { $0.new.size < $0.old.size } + all.filter { $0.new.size >= $0.old.size }
  }

  /// Sets the size of a ReplicaSet, and records the Deployment's size in it.
  mutating func resize(_ index: Int, to size: Int) {
    let resized = resized(sets[index], to: size)
    guard size != sets[index].size || resized.annotations != sets[index].annotations else { return }
    sets[index] = resized
    edited.insert(index)
  }

  /// The ReplicaSet to create for the Deployment's template.
  func makeNewSet(size: Int) -> ReplicaSet {
    var template = deployment.spec.template
    let hash = NameHash.of(
      template.json.encodedSorted(), collisionCount: deployment.status.collisionCount ?? 0)
    template.metadata.labels[DeploymentAnnotation.templateHashLabel] = hash
    var set = ReplicaSet()
    set.metadata.name = NameHash.name(deployment.name, hash: hash, limit: 252 - hash.utf8.count)
    set.metadata.namespace = deployment.namespace
    set.metadata.labels = template.metadata.labels
    set.metadata.ownerReferences = [OwnerReference(controller: deployment)]
    set.spec.selector = deployment.spec.selector?.with {
      $0.matchLabels[DeploymentAnnotation.templateHashLabel] = hash
    }
    set.spec.template = template
    return resized(refreshed(set), to: size)
  }

  /// The old ReplicaSets beyond the history limit that have no pods and will get none.
  var expiredSets: [ReplicaSet] {
    guard let limit = deployment.spec.revisionHistoryLimit else { return [] }
    let alive = oldIndices.filter { !sets[$0].isDeleting }
    guard alive.count > limit else { return [] }
    return alive.sorted { (sets[$0].revision ?? 0, $0) < (sets[$1].revision ?? 0, $1) }.dropLast(
      max(0, limit)
    )
    .filter { !edited.contains($0) }.map { sets[$0] }
    .filter { $0.size == 0 && $0.status.replicas == 0 && $0.isObserved }
  }

  /// Gives the new ReplicaSet the highest revision, and what it shares with the Deployment.
  private func refreshed(_ set: ReplicaSet) -> ReplicaSet {
    var set = set
    for (key, value) in deployment.annotations
    where !DeploymentAnnotation.uncopied.contains(key) && set.annotations[key] != value {
      set.metadata.annotations[key] = value
    }
    let highestOld = oldIndices.compactMap { cached[$0].revision }.reduce(0, max)
    set.raiseRevision(to: min(highestOld, .max - 1) + 1)
    if set.spec.minReadySeconds != deployment.spec.minReadySeconds {
      set.spec.minReadySeconds = deployment.spec.minReadySeconds
    }
    return set
  }

  private func resized(_ set: ReplicaSet, to size: Int) -> ReplicaSet {
    precondition(size >= 0)
    return set.with {
      $0.spec.replicas = size
      $0.metadata.annotations[DeploymentAnnotation.desiredReplicas] = String(bounds.replicas)
      $0.metadata.annotations[DeploymentAnnotation.maxReplicas] = String(bounds.maxTotal)
    }
  }
}
