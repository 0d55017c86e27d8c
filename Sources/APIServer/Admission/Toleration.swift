internal import KubeObject

/// Tolerations of pods, as sets of taints.
enum Toleration {
  /// Beyond so many, only the taints' number could be large, not their meaning: they are kept as they are,
  /// since each is compared with all.
  private static let maxCompared = 200

  /// Both lists, without what another one covers.
  static func merged(_ one: [JSONValue], _ other: [JSONValue]) -> [JSONValue] {
    let all = one + other
    guard all.count <= maxCompared else { return all }
    var kept: [JSONValue] = []
    for (index, toleration) in all.enumerated() {
      if kept.contains(where: { covers($0, toleration) }) { continue }
      // Of two that are equal the first stays.
      if all[(index + 1)...].contains(where: { $0 != toleration && covers($0, toleration) }) { continue }
      kept.append(toleration)
    }
    return kept
  }

  private static func covers(_ wide: JSONValue, _ narrow: JSONValue) -> Bool {
    if wide == narrow { return true }
    let exists = wide.string(at: "operator") == "Exists"
    let key = wide.string(at: "key")
    guard exactly(key, narrow.string(at: "key")) || (key.isEmpty && exists) else { return false }
    let effect = wide.string(at: "effect")
    guard effect.isEmpty || effect == narrow.string(at: "effect") else { return false }
    if effect == "NoExecute", let limit = wide["tolerationSeconds"]?.int64 {
      guard let seconds = narrow["tolerationSeconds"]?.int64, seconds <= limit else { return false }
    }
    if exists { return true }
    return narrow.string(at: "operator") == "Equal"
      && exactly(wide.string(at: "value"), narrow.string(at: "value"))
  }
}
