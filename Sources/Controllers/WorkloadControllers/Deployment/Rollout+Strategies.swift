internal import KubeTypes
internal import PlantedBugs

/// The steps of the two strategies.
///
/// The bounds hold for pods, not only for the sizes of the ReplicaSets. Upstream goes by the sizes, and so
/// exceeds the surge while a ReplicaSet has yet to delete its pods. Here a step waits until every status
/// describes its spec. A ReplicaSet then has at most max(size, status.replicas) pods, and will keep min(size,
/// status.availableReplicas) available.
extension Rollout {
  private var isObserved: Bool { cached.allSatisfy(\.isObserved) }

  /// How many more pods the surge allows.
  var surgeRoom: Int {
    guard isObserved else { return 0 }
    let excess = PlantedControllerBug.deploymentExceedsSurge.isPlanted ? 1 : 0
    return max(0, bounds.maxTotal + excess - sets.reduce(0) { $0 + max($1.size, $1.status.replicas) })
  }

  /// Grows the new ReplicaSet if the surge allows it, and otherwise shrinks the old ones.
  mutating func stepRollingUpdate(new: Int) {
    let size = sets[new].size
    let target = min(bounds.replicas, size + surgeRoom)
    if target != size {
      resize(new, to: target)
    } else if isObserved {
      shrinkOldSets(new: new)
    }
  }

  /// Removes unavailable pods first, and then as many available ones as the minimum allows, the oldest sets
  /// first.
  private mutating func shrinkOldSets(new: Int) {
    let old = oldIndices.filter { sets[$0].size > 0 }
    let newAvailable =
      PlantedControllerBug.deploymentTrustsNewPods.isPlanted ? sets[new].size : available(new)
    // Old pods that are unavailable may recover, so enough of them stay to reach the minimum.
    var removable = old.reduce(newAvailable) { $0 + sets[$1].size } - bounds.minAvailable
    var spare = old.reduce(newAvailable) { $0 + available($1) } - bounds.minAvailable
    for index in old {
      let count = min(removable, sets[index].size - available(index))
      guard count > 0 else { continue }
      resize(index, to: sets[index].size - count)
      removable -= count
    }
    for index in old {
      let count = min(spare, sets[index].size)
      guard count > 0 else { continue }
      resize(index, to: sets[index].size - count)
      spare -= count
    }
  }

  private func available(_ index: Int) -> Int {
    max(0, min(sets[index].size, sets[index].status.availableReplicas))
  }

  /// Scales the old ReplicaSets to zero, and returns whether all their pods have stopped.
  mutating func stopOldSets(hasRunningPods: (ReplicaSet) -> Bool) -> Bool {
    let active = oldIndices.filter { sets[$0].size > 0 }
    for index in active { resize(index, to: 0) }
    return active.isEmpty
      && oldIndices.map { sets[$0] }.allSatisfy {
        $0.isObserved && $0.status.replicas == 0 && !hasRunningPods($0)
      }
  }
}
