internal import Kubelet
internal import PlantedBugs

/// A planted bug of a controller or of the kubelet.
package struct PlantedClusterBug: Sendable {
  package static let all =
    PlantedControllerBug.allCases.map {
      Self(name: $0.rawValue, hint: PlantedBugHint(for: $0), plant: $0.plant)
    }
    + PlantedKubeletBug.allCases.map {
      Self(name: $0.rawValue, hint: PlantedBugHint(for: $0), plant: $0.plant)
    }

  /// Whether this build has the switches.
  package static let canBePlanted = PlantedControllerBug.canBePlanted

  package let name: String
  package let hint: PlantedBugHint
  /// Switches the bug on, for all simulations of this process.
  package let plant: @Sendable () -> Void
}
