internal import PlantedBugs
internal import VolumeManager

/// A planted bug of a controller, of fencing, of the kubelet, of its volume manager or of the watch cache.
package struct PlantedClusterBug: Sendable {
  package static let all: [PlantedClusterBug] = [
    PlantedControllerBug.allCases.map { PlantedClusterBug($0, hint: PlantedBugHint(for: $0)) },
    PlantedFencingBug.allCases.map { PlantedClusterBug($0, hint: PlantedBugHint(for: $0)) },
    PlantedKubeletBug.allCases.map { PlantedClusterBug($0, hint: PlantedBugHint(for: $0)) },
    PlantedWriteBug.allCases.map { PlantedClusterBug($0, hint: PlantedBugHint(for: $0)) },
    PlantedCacheBug.allCases.map { PlantedClusterBug($0, hint: PlantedBugHint(for: $0)) },
    PlantedVolumeBug.allCases.map { PlantedClusterBug($0, hint: PlantedBugHint(for: $0)) },
  ].flatMap { (bugs: [PlantedClusterBug]) in bugs }

  /// Whether this build has the switches.
  package static let canBePlanted = PlantedControllerBug.canBePlanted

  package let name: String
  package let hint: PlantedBugHint
  /// Switches the bug on, for all simulations of this process.
  package let plant: @Sendable () -> Void

  private init(_ bug: some ClusterBugSwitch, hint: PlantedBugHint) {
    name = bug.rawValue
    self.hint = hint
    plant = { bug.plant() }
  }
}
