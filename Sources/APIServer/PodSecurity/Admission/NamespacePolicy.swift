internal import KubeObject

/// The profiles that a namespace's labels choose for the three modes.
struct NamespacePolicy: Equatable, Sendable {
  enum Mode: String, CaseIterable {
    case enforce, audit, warn

    var levelLabel: String { "pod-security.kubernetes.io/\(rawValue)" }
    var versionLabel: String { levelLabel + "-version" }
  }

  var enforce = SecurityProfile()
  var audit = SecurityProfile()
  var warn = SecurityProfile()

  subscript(_ mode: Mode) -> SecurityProfile {
    get { mode == .enforce ? enforce : mode == .audit ? audit : warn }
    set {
      switch mode {
      case .enforce: enforce = newValue
      case .audit: audit = newValue
      case .warn: warn = newValue
      }
    }
  }

  var allowsEverything: Bool {
    enforce.level == .privileged && audit.level == .privileged && warn.level == .privileged
  }

  /// Returns these defaults as the labels change them. An invalid level counts as restricted for enforcement and as
  /// privileged for the other modes, and an invalid version as the latest.
  func applying(_ labels: JSONObject) -> (policy: NamespacePolicy, errors: [FieldError]) {
    guard labels.contains(where: { $0.key.utf8.starts(with: "pod-security.".utf8) }) else {
      return (self, [])
    }
    var policy = self
    var errors: [FieldError] = []
    func refuse(_ label: String, _ expectation: String) {
      errors.append(
        .invalid(FieldPath("metadata").child("labels").key(label), labels[label] ?? "", expectation))
    }
    for mode in Mode.allCases {
      if let text = labels[mode.levelLabel]?.string {
        let level = SecurityProfile.Level(rawValue: text)
        if level == nil { refuse(mode.levelLabel, SecurityProfile.Level.expectation) }
        policy[mode].level = level ?? (mode == .enforce ? .restricted : .privileged)
      }
      if let text = labels[mode.versionLabel]?.string {
        let version = SecurityProfile.Version(text)
        if version == nil { refuse(mode.versionLabel, SecurityProfile.Version.expectation) }
        policy[mode].version = version ?? .latest
      }
    }
    // Otherwise the author of a Deployment would not learn that its pods are refused.
    let enforced = labels[Mode.enforce.levelLabel]?.string.flatMap(SecurityProfile.Level.init)
    if let enforced, labels[Mode.warn.levelLabel] == nil, enforced > policy.warn.level {
      policy.warn.level = enforced
      if labels[Mode.warn.versionLabel] == nil { policy.warn.version = policy.enforce.version }
    }
    return (policy, errors)
  }
}
