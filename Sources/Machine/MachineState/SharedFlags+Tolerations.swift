/// `tern init` of 0.4.0 stored its eviction delay as the default tolerations of all pods. Those flags stay in the
/// settings, so that a cluster can go back to that release, but no longer reach the API servers.
extension SharedFlags {
  package static let tolerationNames = [
    "--default-not-ready-toleration-seconds", "--default-unreachable-toleration-seconds",
  ]
  private static let formerDefaults = tolerationNames.map { $0 + "=30" }
  /// With either value, this flag of the controller manager also says that the stored tolerations are the owner's.
  private static let marker = "--extend-former-tolerations"

  private var hasFormerValues: Bool { Self.formerDefaults.allSatisfy(self[.apiserver].contains) }

  /// The flags from which a change of the tolerations starts.
  package var withoutFormerDefaults: SharedFlags {
    guard hasFormerValues, !self[.controllerManager].contains(where: { $0.hasPrefix(Self.marker) }) else {
      return self
    }
    var flags = self
    flags[.apiserver].removeAll(where: Self.formerDefaults.contains)
    flags[.controllerManager].append(Self.marker + "=true")
    return flags
  }

  /// Records that the owner has chosen the tolerations, if they could be taken for the former defaults.
  package mutating func confirmTolerations() {
    guard self[.apiserver].contains(where: Self.formerDefaults.contains) else { return }
    self[.controllerManager] =
      self[.controllerManager].filter { !$0.hasPrefix(Self.marker) } + [Self.marker + "=false"]
  }
}
