internal import KubeObject

/// Whether rules give everything that others give, and what they lack.
struct RuleCoverage {
  /// A short text can name billions of single permissions, so the check ends after this many look-ups of a word.
  /// That is a fraction of a second.
  private static let maxWork = 5_000_000
  /// What it costs to index a word, to consult the index, and to record a missing permission, in such look-ups.
  private static let (wordWork, indexWork, missingWork) = (5, 20, 50)

  private var work = 0
  /// Single permissions on a resource, gathered by what they are on; others as they are.
  private var places: [PolicyRule: Int] = [:]
  private(set) var missing: [PolicyRule] = []

  /// Whether there was more to look at than is looked at.
  var isCut: Bool { work > Self.maxWork }

  init(held: [PolicyRule], wanted: [PolicyRule]) {
    let open = wanted.filter { rule in !rule.verbs.isEmpty && !held.contains { Self.isWithin(rule, $0) } }
    guard !open.isEmpty else { return }
    // A role is held once for each binding, so the index could be far larger than what is stored.
    let words = held.reduce(0) { $0 + $1.verbs.count + $1.groups.count + $1.resources.count + $1.names.count }
    work = words * Self.wordWork
    guard !isCut else { return }
    let index = RuleIndex(held)
    let pathRules = held.filter { !$0.paths.isEmpty }
    for rule in open where !isCut {
      checkResources(of: rule, index)
      checkPaths(of: rule, pathRules)
    }
  }

  private mutating func checkResources(of rule: PolicyRule, _ index: RuleIndex) {
    let names: [RuleWord?] = rule.names.isEmpty ? [nil] : rule.names.map { $0 }
    let patterns = rule.resources.map(Self.patterns)
    for group in rule.groups {
      for (resource, patterns) in zip(rule.resources, patterns) {
        for name in names {
          let found = index.verbs(group: group, resources: patterns, name: name)
          work += Self.indexWork + found.examined
          for verb in rule.verbs {
            work += found.verbs.count
            guard !isCut else { return }
            if found.verbs.contains(where: { $0.contains(verb) || $0.contains(.every) }) { continue }
            var permission = PolicyRule(verb: verb)
            permission.groups = [group]
            permission.resources = [resource]
            if let name { permission.names = [name] }
            record(permission)
          }
        }
      }
    }
  }

  private mutating func checkPaths(of rule: PolicyRule, _ held: [PolicyRule]) {
    guard !rule.paths.isEmpty else { return }
    let words = held.reduce(0) { $0 + $1.verbs.count + $1.paths.count }
    for path in rule.paths {
      for verb in rule.verbs {
        // Comparing two words takes about a tenth of a look-up.
        work += Self.indexWork + words / 10
        guard !isCut else { return }
        var permission = PolicyRule(verb: verb)
        permission.paths = [path]
        if !held.contains(where: { Self.isWithin(permission, $0) }) { record(permission) }
      }
    }
  }

  private mutating func record(_ permission: PolicyRule) {
    work += Self.missingWork
    var place = permission
    place.verbs = []
    if permission.paths.isEmpty, let known = places[place] {
      missing[known].verbs += permission.verbs
    } else {
      places[place] = missing.count
      missing.append(permission)
    }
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

  private static func hasResource(_ held: PolicyRule, _ resource: RuleWord) -> Bool {
    held.resources.contains(resource) || subresourcePattern(resource).map(held.resources.contains) == true
  }

  /// The words by which a rule gives a resource.
  private static func patterns(of resource: RuleWord) -> [RuleWord] {
    [resource, .every] + (subresourcePattern(resource).map { [$0] } ?? [])
  }

  /// `*/scale` stands for the subresource of each resource.
  private static func subresourcePattern(_ resource: RuleWord) -> RuleWord? {
    resource.text.utf8.firstIndex(of: UInt8(ascii: "/")).map { RuleWord("*" + resource.text[$0...]) }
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
