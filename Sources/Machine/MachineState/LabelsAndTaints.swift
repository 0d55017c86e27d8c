package import Host
internal import KubeObject

/// What `tern init` or `tern join` gives the machine's Node. machine.yaml keeps it as arguments of the role `node`,
/// which earlier releases understand too.
///
/// Invariant: the API server accepts all of it from a kubelet. Otherwise the Node would never register.
package struct LabelsAndTaints: Sendable {
  private static let labelsFlag = "--node-labels="
  private static let taintsFlag = "--kubelet-arg=--register-with-taints="
  private static let effects = ["NoSchedule", "PreferNoSchedule", "NoExecute"]

  private var labels: [String] = []
  private var taints: [String] = []

  package init() {}

  /// Each element is a comma-separated list, of KEY=VALUE or of KEY[=VALUE]:EFFECT.
  package init(labels: [String], taints: [String]) throws(CommandFailure) {
    self.labels = labels.flatMap { Self.split($0, at: ",") }.sorted()
    self.taints = taints.flatMap { Self.split($0, at: ",") }.sorted()
    var seen: Set<String> = []
    for label in self.labels {
      guard let problem = Self.problem(ofLabel: label, seen: &seen) else { continue }
      throw CommandFailure("--node-labels: '\(label)': \(problem)", status: .usage)
    }
    for taint in self.taints {
      guard let problem = Self.problem(ofTaint: taint, seen: &seen) else { continue }
      throw CommandFailure("--node-taints: '\(taint)': \(problem)", status: .usage)
    }
  }

  package static func isArgument(_ word: String) -> Bool {
    word.hasPrefix(labelsFlag) || word.hasPrefix(taintsFlag)
  }

  /// Applying it again changes nothing, so an interrupted setup recognizes its own configuration.
  package func apply(to configuration: inout MachineConfiguration) {
    // The flag overrides the one with which a master registers its own taint. The service removes that if it is unwanted.
    let own =
      configuration.kind == .master && !taints.isEmpty ? [WellKnownKey.controlPlane + ":NoSchedule"] : []
    for (flag, values) in [(Self.labelsFlag, labels), (Self.taintsFlag, taints + own)] where !values.isEmpty {
      var words = configuration.arguments[.node] ?? []
      let word = flag + values.joined(separator: ",")
      if let index = words.lastIndex(where: { $0.hasPrefix(flag) }) {
        words[index] = word
      } else {
        words.append(word)
      }
      configuration.arguments[.node] = words
    }
  }

  private static func problem(ofLabel label: String, seen: inout Set<String>) -> String? {
    let pair = split(label, at: "=")
    guard pair.count == 2 else { return "expected KEY=VALUE" }
    if let problem = (NameRules.qualifiedName(pair[0]) + NameRules.labelValue(pair[1])).first {
      return problem
    }
    guard KubeletLabels.allows(pair[0]) else {
      return
        "a node may not give itself this label. Leave it out, and afterwards run `kubectl label node NAME \(label)`."
    }
    return seen.insert(pair[0]).inserted ? nil : "its key is given twice"
  }

  private static func problem(ofTaint taint: String, seen: inout Set<String>) -> String? {
    let parts = split(taint, at: ":")
    let pair = split(parts[0], at: "=")
    guard parts.count == 2, pair.count <= 2, effects.contains(parts[1]) else {
      return "expected KEY[=VALUE]:EFFECT, with one of the effects \(effects.joined(separator: ", "))"
    }
    let value = pair.count == 2 ? pair[1] : ""
    if let problem = (NameRules.qualifiedName(pair[0]) + NameRules.labelValue(value)).first { return problem }
    guard pair[0] != WellKnownKey.controlPlane else {
      return "Tern sets this taint itself. See --pods-on-masters."
    }
    return seen.insert(pair[0] + ":" + parts[1]).inserted ? nil : "its key and effect are given twice"
  }

  /// Never empty.
  private static func split(_ text: String, at separator: Character) -> [String] {
    text.split(separator: separator, omittingEmptySubsequences: false).map(String.init)
  }
}
