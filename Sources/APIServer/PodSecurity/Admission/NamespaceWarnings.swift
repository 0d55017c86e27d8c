internal import KubeObject
internal import ValidationCore

/// The warnings for whoever changes the Pod Security labels of a namespace.
enum NamespaceWarnings {
  static let maxCheckedPods = 3000

  /// Whether pods that were admitted under `old` may violate `new`.
  static func isStricter(_ new: SecurityProfile, than old: SecurityProfile) -> Bool {
    new.level != .privileged && (new.level > old.level || new.version != old.version)
  }

  /// Names the existing pods that the profile would refuse, one line for each combination of violations.
  static func existingPods(_ pods: [JSONValue], in namespace: String, _ profile: SecurityProfile) -> [String]
  {
    var groups: [String: [String]] = [:]
    for pod in onePerControllerFirst(pods).prefix(maxCheckedPods) {
      let violations = profile.violations(of: PodUnderReview(pod))
      if !violations.isEmpty { groups[violations.reasons, default: []].append(pod.name) }
    }
    var warnings: [String] = []
    if pods.count > maxCheckedPods {
      warnings.append(
        "new PodSecurity enforce level only checked against the first \(maxCheckedPods) of \(pods.count) existing pods"
      )
    }
    guard !groups.isEmpty else { return warnings }
    warnings.append(
      "existing pods in namespace \"\(namespace)\" violate the new PodSecurity enforce level \"\(profile)\"")
    let lines: [String] = groups.map { reasons, names in
      let others = Array(names.dropFirst())
      let rest = others.isEmpty ? "" : " (and \(others.count) other \(others.noun("pod")))"
      return "\(names.min() ?? "")\(rest): \(reasons)"
    }
    return warnings + lines.sortedByBytes()
  }

  /// The pods of one controller are mostly alike, so they should not use up the limit.
  private static func onePerControllerFirst(_ pods: [JSONValue]) -> [JSONValue] {
    var controllers: Set<String> = []
    var (first, rest): ([JSONValue], [JSONValue]) = ([], [])
    for pod in pods {
      let owner = pod.array(at: "metadata", "ownerReferences").first { $0.bool(at: "controller") }
      if let owner, !controllers.insert(owner.string(at: "uid")).inserted {
        rest.append(pod)
      } else {
        first.append(pod)
      }
    }
    return first + rest
  }

  /// Returns the warning that the labels of an exempt namespace have no effect, or nil if they ask for nothing.
  static func exemption(of namespace: JSONValue, _ policy: NamespacePolicy, defaults: NamespacePolicy)
    -> String?
  {
    let modes = NamespacePolicy.Mode.allCases
    let isDefault = modes.allSatisfy { mode in
      policy[mode].level == .privileged ? defaults[mode].level == .privileged : policy[mode] == defaults[mode]
    }
    guard !policy.allowsEverything, !isDefault else { return nil }
    let labels = namespace.labels
    let chosen: [String] = modes.compactMap { mode in
      let isLabeled = labels[mode.levelLabel] != nil || labels[mode.versionLabel] != nil
      return isLabeled && policy[mode].level != .privileged ? "\(mode.rawValue)=\(policy[mode])" : nil
    }
    return "namespace \"\(namespace.name)\" is exempt from Pod Security, and the policy "
      + "(\(chosen.joined(separator: ", "))) will be ignored"
  }
}
