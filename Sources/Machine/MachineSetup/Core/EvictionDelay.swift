internal import MachineState
internal import NodeLiveness

/// How long the pods that can run elsewhere stay on a lost node.
///
/// The settings have it as a shared flag, so a change reaches one master at a time.
package struct EvictionDelay: Sendable, Equatable {
  private let seconds: Int64

  /// Nil unless it is whole seconds, and at most a day.
  package init?(_ duration: Duration) {
    let (seconds, fraction) = duration.components
    guard fraction == 0, (0...86400).contains(seconds) else { return nil }
    self.seconds = seconds
  }

  func apply(to flags: inout SharedFlags) {
    flags = flags.withoutFormerDefaults
    Self.set("--lost-node-eviction-delay", to: "\(seconds)s", in: &flags[.controllerManager])
    // Upstream's tolerations would cut a longer delay short.
    let toleration = .seconds(seconds) > LivenessTimes.toleration ? "\(seconds)" : nil
    for name in SharedFlags.tolerationNames { Self.set(name, to: toleration, in: &flags[.apiserver]) }
  }

  /// A flag that has this value keeps its place, because another order would restart the servers.
  private static func set(_ name: String, to value: String?, in words: inout [String]) {
    let wanted = value.map { ["\(name)=\($0)"] } ?? []
    let present = words.filter { SettingsRequest.Flag.name(of: $0) == name }
    if present != wanted { words = words.filter { !present.contains($0) } + wanted }
  }
}
