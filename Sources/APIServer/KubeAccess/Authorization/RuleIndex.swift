/// Finds the rules that speak of an object without reading all rules.
struct RuleIndex {
  private struct Rule {
    let verbs, groups, resources, names: Set<RuleWord>
  }

  private var rules: [Rule] = []
  /// These four hold positions in `rules`.
  private var byGroup: [RuleWord: [Int]] = [:]
  private var byResource: [RuleWord: [Int]] = [:]
  private var byName: [RuleWord: [Int]] = [:]
  private var forAnyName: [Int] = []

  init(_ all: [PolicyRule]) {
    for (position, given) in all.enumerated() {
      let rule = Rule(
        verbs: Set(given.verbs), groups: Set(given.groups), resources: Set(given.resources),
        names: Set(given.names))
      rules.append(rule)
      for group in rule.groups { byGroup[group, default: []].append(position) }
      for resource in rule.resources { byResource[resource, default: []].append(position) }
      for name in rule.names { byName[name, default: []].append(position) }
      if rule.names.isEmpty { forAnyName.append(position) }
    }
  }

  /// Returns the verbs of each rule for the group, one of `resources` and the name, and how many rules it read.
  /// A nil name stands for all objects.
  func verbs(group: RuleWord, resources: [RuleWord], name: RuleWord?)
    -> (verbs: [Set<RuleWord>], examined: Int)
  {
    func count(_ lists: [[Int]]) -> Int { lists.reduce(0) { $0 + $1.count } }
    let ofGroup: [[Int]] = [byGroup[group] ?? [], byGroup[.every] ?? []]
    let ofResource: [[Int]] = resources.compactMap { byResource[$0] }
    let ofName: [[Int]] = [forAnyName, name.flatMap { byName[$0] } ?? []]
    let fewest = [ofGroup, ofResource, ofName].min { count($0) < count($1) } ?? []
    var verbs: [Set<RuleWord>] = []
    for position in fewest.joined() {
      let rule = rules[position]
      guard rule.groups.contains(group) || rule.groups.contains(.every),
        resources.contains(where: { rule.resources.contains($0) }),
        name.map({ rule.names.contains($0) }) == true || rule.names.isEmpty
      else { continue }
      verbs.append(rule.verbs)
    }
    return (verbs, count(fewest))
  }
}
