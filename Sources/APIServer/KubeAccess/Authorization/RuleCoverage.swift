internal import KubeObject

/// Whether rules give everything that others give, and what they lack.
struct RuleCoverage {
  /// Single permissions are held against each word of the rules that are held, and a short text can name
  /// billions of them: so many comparisons are made, not more. That is a fraction of a second.
  private static let maxComparisons = 50_000_000

  private let maxPermissions: Int
  private let held: [PolicyRule]
  private var looked = 0
  /// Single permissions on a resource, gathered by what they are on; others as they are.
  private var places: [PolicyRule: Int] = [:]
  private(set) var missing: [PolicyRule] = []
  /// Whether there was more to look at than is looked at.
  private(set) var isCut = false

  init(held: [PolicyRule], wanted: [PolicyRule]) {
    self.held = held
    let words = held.reduce(0) {
      $0 + $1.verbs.count + $1.groups.count + $1.resources.count + $1.names.count + $1.paths.count
    }
    maxPermissions = Self.maxComparisons / max(words, 500)
    for rule in wanted where !held.contains(where: { Self.isWithin(rule, $0) }) {
      lookAt(rule)
      if isCut { return }
    }
  }

  private mutating func lookAt(_ rule: PolicyRule) {
    // The work is counted by verbs, and is endless without them too.
    guard !rule.verbs.isEmpty else { return }
    let names: [RuleWord?] = rule.names.isEmpty ? [nil] : rule.names.map { $0 }
    for group in rule.groups {
      for resource in rule.resources {
        for name in names {
          for verb in rule.verbs {
            var permission = PolicyRule(verb: verb)
            permission.groups = [group]
            permission.resources = [resource]
            if let name { permission.names = [name] }
            guard take(permission) else { return }
          }
        }
      }
    }
    for path in rule.paths {
      for verb in rule.verbs {
        var permission = PolicyRule(verb: verb)
        permission.paths = [path]
        guard take(permission) else { return }
      }
    }
  }

  /// False when it was one too many.
  private mutating func take(_ permission: PolicyRule) -> Bool {
    looked += 1
    guard looked <= maxPermissions else {
      isCut = true
      return false
    }
    guard !held.contains(where: { Self.isWithin(permission, $0) }) else { return true }
    var place = permission
    place.verbs = []
    if permission.paths.isEmpty, let known = places[place] {
      missing[known].verbs += permission.verbs
    } else {
      places[place] = missing.count
      missing.append(permission)
    }
    return true
  }

  /// Whether one rule alone gives all that another gives.
  private static func isWithin(_ rule: PolicyRule, _ held: PolicyRule) -> Bool {
    func has(_ words: [RuleWord], _ wanted: [RuleWord]) -> Bool {
      words.contains(.every) || wanted.allSatisfy(words.contains)
    }
    return (held.names.isEmpty || !rule.names.isEmpty && rule.names.allSatisfy(held.names.contains))
      && has(held.groups, rule.groups) && has(held.verbs, rule.verbs)
      && (held.resources.contains(.every) || rule.resources.allSatisfy { hasResource(held, $0) })
      && rule.paths.allSatisfy { path in held.paths.contains { PolicyRule.covers($0.text, path.text) } }
  }

  /// `*/scale` stands for the subresource of each resource.
  private static func hasResource(_ held: PolicyRule, _ resource: RuleWord) -> Bool {
    if held.resources.contains(resource) { return true }
    guard let slash = resource.text.utf8.firstIndex(of: UInt8(ascii: "/")) else { return false }
    return held.resources.contains(RuleWord("*" + resource.text[slash...]))
  }
}

extension PolicyRule {
  /// In the short form in which messages name a rule: `{APIGroups:[""], Resources:["pods"], Verbs:["get"]}`.
  var compact: String {
    var parts: [String] = []
    for (name, texts) in [
      ("APIGroups", groups.map(\.text)), ("Resources", resources.map(\.text)),
      ("NonResourceURLs", paths.map(\.text)),
      ("ResourceNames", names.map(\.text)), ("Verbs", verbs.map(\.text)),
    ] where !texts.isEmpty { parts.append("\(name):\(texts.goList)") }
    return "{" + parts.joined(separator: ", ") + "}"
  }
}
