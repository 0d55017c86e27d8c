internal import PlantedBugs

/// A planted bug of a controller or of the kubelet.
package struct PlantedClusterBug: Sendable {
  package static let all: [PlantedClusterBug] =
    PlantedControllerBug.allCases.map { bug in
      Self(name: bug.rawValue, hint: PlantedBugHint(for: bug), plant: { bug.plant() })
    }
    + PlantedKubeletBug.allCases.map { bug in
      Self(name: bug.rawValue, hint: PlantedBugHint(for: bug), plant: { bug.plant() })
    }

  /// Whether this build has the switches.
  package static let canBePlanted = PlantedControllerBug.canBePlanted

  package let name: String
  package let hint: PlantedBugHint
  /// Switches the bug on, for all simulations of this process.
  package let plant: @Sendable () -> Void
}
