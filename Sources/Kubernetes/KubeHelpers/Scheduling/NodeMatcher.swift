import KubeObject
package import KubeTypes

/// A node selector, parsed once so that it can be matched against many nodes.
package struct NodeMatcher: Hashable, Sendable {
  private struct Term: Hashable, Sendable {
    var labels: [LabelRequirement] = []
    var names: [LabelRequirement] = []
  }

  /// Every one of these must hold.
  private var labels: [LabelRequirement] = []
  /// One of these must hold, unless there is no list. Empty and invalid terms match no node and are left out.
  private var terms: [Term]?

  package static let everything = NodeMatcher(nil as NodeSelector?)

  /// No selector matches every node, and one without terms matches none.
  package init(_ selector: NodeSelector?) {
    terms = selector?.nodeSelectorTerms.compactMap(Self.parse)
  }

  package init(term: NodeSelectorTerm) { terms = Self.parse(term).map { [$0] } ?? [] }

  /// Combines the pod's `nodeSelector` and its required node affinity.
  package init(requiredBy spec: PodSpec) {
    self.init(spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution)
    labels = spec.nodeSelector.map { LabelRequirement($0.key, .equals, [$0.value]) }
  }

  package var matchesEverything: Bool { labels.isEmpty && terms == nil }

  package func matches(_ node: Node) -> Bool {
    if matchesEverything { return true }
    let labels = node.labels
    return matches(name: node.name) { labels[$0] }
  }

  package func matches(name: String, label: (String) -> String?) -> Bool {
    guard labels.allSatisfy({ $0.matches(label($0.key)) }) else { return false }
    guard let terms else { return true }
    return terms.contains { term in
      term.names.allSatisfy { $0.matches(name) } && term.labels.allSatisfy { $0.matches(label($0.key)) }
    }
  }

  /// The only nodes that can match, in sorted order, if every term names its nodes as a DaemonSet's pod does.
  package var nodeNames: [String]? {
    guard let terms, !terms.isEmpty else { return nil }
    var names: Set<String> = []
    for term in terms {
      let lists = term.names.filter { $0.comparison == .isIn }.map { Set($0.values.map(\.text)) }
      guard let first = lists.first else { return nil }
      names.formUnion(lists.reduce(first) { $0.intersection($1) })
    }
    return names.sorted()
  }

  /// Returns values of which a matching node's label has one, or nil if some term leaves the label open.
  package func possibleValues(ofLabel key: String) -> [String]? {
    guard let terms else { return nil }
    var values: Set<String> = []
    for term in terms {
      guard let list = term.labels.first(where: { $0.key == key && $0.comparison == .isIn }) else {
        return nil
      }
      values.formUnion(list.values.map(\.text))
    }
    return values.sorted()
  }

  private static func parse(_ source: NodeSelectorTerm) -> Term? {
    var term = Term()
    for expression in source.matchExpressions {
      guard let requirement = parse(expression) else { return nil }
      term.labels.append(requirement)
    }
    for field in source.matchFields {
      guard field.key == "metadata.name", field.values.count == 1, let requirement = parse(field),
        requirement.comparison == .isIn || requirement.comparison == .notIn
      else { return nil }
      term.names.append(requirement)
    }
    return term.labels.isEmpty && term.names.isEmpty ? nil : term
  }

  private static func parse(_ expression: NodeSelectorRequirement) -> LabelRequirement? {
    let (key, values) = (expression.key, expression.values)
    return switch expression.operator {
    case "In" where !values.isEmpty: LabelRequirement(key, .isIn, values)
    case "NotIn" where !values.isEmpty: LabelRequirement(key, .notIn, values)
    case "Exists" where values.isEmpty: LabelRequirement(key, .exists)
    case "DoesNotExist" where values.isEmpty: LabelRequirement(key, .notExists)
    case "Gt" where values.count == 1: LabelRequirement(key, .greaterThan, values)
    case "Lt" where values.count == 1: LabelRequirement(key, .lessThan, values)
    default: nil
    }
  }
}
