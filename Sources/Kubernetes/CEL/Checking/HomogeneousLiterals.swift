extension CheckedExpression {
  /// Finds the list and map literals whose items differ in type. The arguments of `format` are exempt.
  var heterogeneousLiterals: [Issue] {
    var issues: [Issue] = []
    var pending = [root]
    while let node = pending.popLast() {
      switch node.kind {
      case .call(let call) where call.function == "format": continue
      case .list(let elements): issues += mismatches(elements.map { ($0.value, $0.isOptional) }).prefix(1)
      case .map(let entries):
        issues +=
          mismatches(entries.map { ($0.key, false) }) + mismatches(entries.map { ($0.value, $0.isOptional) })
      default: break
      }
      pending += node.children
    }
    return issues
  }

  private func mismatches(_ items: [(value: Expression, isOptional: Bool)]) -> [Issue] {
    let types = items.map { ($0.isOptional ? type(of: $0.value).wrapped : nil) ?? type(of: $0.value) }
    return zip(items, types).filter { $1 != types[0] }.map {
      Issue(Issue.mismatch(expected: types[0], found: $1), at: $0.value)
    }
  }
}
