internal import MachineState

/// How long new pods stay on a node that has failed.
///
/// The settings have it as two shared flags. So a change reaches one API server at a time, and a cluster without
/// them keeps Kubernetes' 300 s.
package struct EvictionDelay: Sendable, Equatable {
  static let ofNewClusters = EvictionDelay(seconds: 30)

  private let seconds: Int64

  /// Nil unless it is whole seconds, and at most a day.
  package init?(_ duration: Duration) {
    let (seconds, fraction) = duration.components
    guard fraction == 0, (0...86400).contains(seconds) else { return nil }
    self.init(seconds: seconds)
  }

  private init(seconds: Int64) { self.seconds = seconds }

  /// A flag that has this value keeps its place, because another order would restart the API servers.
  func apply(to flags: inout SharedFlags) {
    for name in ["--default-not-ready-toleration-seconds", "--default-unreachable-toleration-seconds"] {
      let word = "\(name)=\(seconds)"
      let present = flags[.apiserver].filter { SettingsRequest.Flag.name(of: $0) == name }
      guard present != [word] else { continue }
      flags[.apiserver] = flags[.apiserver].filter { !present.contains($0) } + [word]
    }
  }
}
