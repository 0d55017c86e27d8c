internal import KubeTypes

/// Following a change of `spec.replicas` without advancing the rollout.
extension Rollout {
  /// Whether the Deployment was scaled since its ReplicaSets last were.
  var isScalingEvent: Bool { activeIndices.contains(where: missedScaling) }

  /// Brings the ReplicaSets to the Deployment's size. In the middle of a rolling update they keep their
  /// proportions.
  mutating func scale() {
    let active = activeIndices
    if active.count <= 1 {
      guard let only = active.first ?? newIndex ?? sets.indices.last else { return }
      if sets[only].size != bounds.replicas || missedScaling(only) { resize(only, to: bounds.replicas) }
    } else if let newIndex, isSaturated(newIndex) {
      for index in active where index != newIndex { resize(index, to: 0) }
    } else if bounds.isRolling {
      scaleProportionally(active)
    } else {
      // Recreate has no proportions. Noting the new size lets the rollout go on.
      for index in active where missedScaling(index) { resize(index, to: sets[index].size) }
    }
  }

  private func missedScaling(_ index: Int) -> Bool {
    sets[index].count(inAnnotation: DeploymentAnnotation.desiredReplicas).map { $0 != bounds.replicas }
      ?? false
  }

  /// Whether this ReplicaSet alone has all the available pods that the Deployment wants.
  private func isSaturated(_ index: Int) -> Bool {
    let set = sets[index]
    return set.size == bounds.replicas && set.status.availableReplicas == bounds.replicas
      && set.count(inAnnotation: DeploymentAnnotation.desiredReplicas) == bounds.replicas
  }

  private mutating func scaleProportionally(_ active: [Int]) {
    let total = bounds.replicas > 0 ? bounds.maxTotal : 0
    var remaining = active.reduce(total) { $0 - sets[$1].size }
    let grows = remaining > 0
    // The largest comes first. Among equals the newer gains first, and the older loses first.
    let order = active.sorted {
      sets[$0].size != sets[$1].size ? sets[$0].size > sets[$1].size : ($0 > $1) == grows
    }
    var sizes: [Int] = []
    for index in order {
      let share = proportionalSize(of: sets[index], total: total) - sets[index].size
      let change = remaining == 0 ? 0 : grows ? min(share, remaining) : max(share, remaining)
      sizes.append(sets[index].size + change)
      remaining -= change
    }
    // What rounding left over goes to the largest.
    sizes[0] += remaining
    for (index, size) in zip(order, sizes) { resize(index, to: min(max(0, size), Int(Int32.max))) }
  }

  private func proportionalSize(of set: ReplicaSet, total: Int) -> Int {
    guard total > 0 else { return 0 }
    var formerTotal = set.count(inAnnotation: DeploymentAnnotation.maxReplicas) ?? 0
    if formerTotal == 0 { formerTotal = deployment.status.replicas }
    guard formerTotal > 0 else { return set.size }
    return Int(min((Double(set.size) * Double(total) / Double(formerTotal)).rounded(), Double(Int32.max)))
  }
}
