internal import KubeObject

/// A text of a rule, with a hash of it that is seeded anew in each process: nearly all texts that differ are
/// told apart by one comparison, and nobody can make two that aren't.
struct RuleWord: Sendable, Hashable {
  static let every = RuleWord("*")

  let text: String
  let mark: Int

  init(_ text: String) {
    self.text = text
    var hasher = Hasher()
    hasher.combine(bytesOf: text)
    mark = hasher.finalize()
  }

  static func == (one: RuleWord, other: RuleWord) -> Bool {
    one.mark == other.mark && exactly(one.text, other.text)
  }

  func hash(into hasher: inout Hasher) { hasher.combine(mark) }
}

/// A rule of a role: verbs on resources, or on paths that are none.
struct PolicyRule: Sendable, Hashable {
  var verbs: [RuleWord]
  var groups: [RuleWord] = []
  var resources: [RuleWord] = []
  /// Empty: whatever their names.
  var names: [RuleWord] = []
  /// With a star at the end for all that begin so.
  var paths: [RuleWord] = []

  init(_ json: JSONValue) {
    verbs = json.strings(at: "verbs").map(RuleWord.init)
    groups = json.strings(at: "apiGroups").map(RuleWord.init)
    resources = json.strings(at: "resources").map(RuleWord.init)
    names = json.strings(at: "resourceNames").map(RuleWord.init)
    paths = json.strings(at: "nonResourceURLs").map(RuleWord.init)
  }

  init(verb: RuleWord) { verbs = [verb] }

  static func all(of role: JSONValue) -> [PolicyRule] { role.array(at: "rules").map(PolicyRule.init) }

  var json: JSONValue {
    var rule: JSONValue = ["verbs": .strings(verbs.map(\.text))]
    rule.setUnlessEmpty("apiGroups", groups.map(\.text))
    rule.setUnlessEmpty("resources", resources.map(\.text))
    rule.setUnlessEmpty("resourceNames", names.map(\.text))
    rule.setUnlessEmpty("nonResourceURLs", paths.map(\.text))
    return rule
  }

  /// Whether `pattern` stands for `path`, which may be a pattern itself.
  static func covers(_ pattern: String, _ path: String) -> Bool {
    if exactly(pattern, path) { return true }
    var start = pattern.utf8[...]
    guard start.last == UInt8(ascii: "*") else { return false }
    while start.last == UInt8(ascii: "*") { start.removeLast() }
    return path.utf8.starts(with: start)
  }
}

extension PolicyRule {
  /// The rules of `cluster-admin`.
  static let everything = [
    PolicyRule(["verbs": ["*"], "apiGroups": ["*"], "resources": ["*"]]),
    PolicyRule(["verbs": ["*"], "nonResourceURLs": ["*"]]),
  ]
}
