package import KubeTypes

/// The tolerations of a pod, read once so that they can be matched against many taints.
package struct TaintMatcher: Hashable, Sendable {
  private struct Rule: Hashable, Sendable {
    /// An empty key stands for every key, an empty effect for every effect, and no value for every value.
    let key: String
    let effect: TaintEffect
    let value: String?
  }

  private let rules: [Rule]

  package init(_ tolerations: [Toleration]) {
    rules = tolerations.compactMap { toleration in
      switch toleration.operator {
      case "", "Equal": Rule(key: toleration.key, effect: toleration.effect, value: toleration.value)
      case "Exists": Rule(key: toleration.key, effect: toleration.effect, value: nil)
      default: nil
      }
    }
  }

  package func tolerates(key: String, value: String, effect: TaintEffect) -> Bool {
    rules.contains {
      ($0.key.isEmpty || $0.key == key) && ($0.effect == "" || $0.effect == effect)
        && ($0.value == nil || $0.value == value)
    }
  }

  package func tolerates(_ taint: Taint) -> Bool {
    tolerates(key: taint.key, value: taint.value, effect: taint.effect)
  }
}

extension Toleration {
  package func tolerates(_ taint: Taint) -> Bool { TaintMatcher([self]).tolerates(taint) }
}

extension [Toleration] {
  package func tolerate(_ taint: Taint) -> Bool { TaintMatcher(self).tolerates(taint) }

  /// Returns the first taint with one of the effects that none of the tolerations tolerates.
  package func firstUntolerated(
    of taints: [Taint], effects: [TaintEffect] = ["NoSchedule", "NoExecute"]
  ) -> Taint? {
    guard !taints.isEmpty else { return nil }
    let matcher = TaintMatcher(self)
    return taints.first { effects.contains($0.effect) && !matcher.tolerates($0) }
  }
}
