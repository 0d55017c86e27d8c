package import KubeObject

extension LabelSelector {
  /// Nil selects nothing, and an empty selector everything.
  package init(_ spec: LabelSelectorSpec?) throws(SelectorError) { try self.init(spec?.json) }

  /// Selects what has all these labels, as the selector of a Service does.
  package init(matching labels: FieldMap<String>) {
    self.init(requirements: labels.map { LabelRequirement($0.key, .equals, [$0.value]) })
  }

  package func matches(_ labels: FieldMap<String>) -> Bool {
    guard requirements.count > 16 else { return matches { labels[$0] } }
    // A packed map is searched from its start, which is quadratic for thousands of requirements and labels.
    let indexed = labels.dictionary
    return matches { indexed[$0] }
  }
}
