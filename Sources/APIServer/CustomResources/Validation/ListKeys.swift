internal import KubeObject

/// Lists whose elements are told apart: no two of them may be the same (`x-kubernetes-list-type`).
struct ListKeys {
  static func errors(in value: JSONValue, by node: SchemaNode) -> [FieldError] {
    guard node.hasKeyedLists else { return [] }
    var walk = ListKeys()
    walk.check(value, node)
    return walk.errors
  }

  /// What an element of a list is known by.
  static func key(of item: JSONValue, _ keys: [String]) -> ExactText {
    var text = ""
    for key in keys {
      if let value = item[key] { text += GoText.json(value) }
      text += "\0"
    }
    return ExactText(text)
  }

  private var path = PartPath()
  private var errors: [FieldError] = []

  private mutating func check(_ value: JSONValue, _ node: SchemaNode) {
    switch value {
    case .object(let fields):
      for (name, field) in fields {
        let own = node.properties[ExactText(name)]
        guard let inner = own ?? node.additional, inner.hasKeyedLists else { continue }
        if own != nil { path.enter(field: name) } else { path.enter(key: name) }
        check(field, inner)
        path.leave()
      }
    case .array(let items):
      switch node.list {
      case .set: findRepeated(items, keys: items.map { ExactText(GoText.json($0)) }) { $0 }
      case .map(let keys): checkMap(items, keys)
      default: break
      }
      guard let inner = node.items, inner.hasKeyedLists else { return }
      for (index, item) in items.enumerated() {
        path.enter(index: index)
        check(item, inner)
        path.leave()
      }
    default: return
    }
  }

  private mutating func checkMap(_ items: [JSONValue], _ keys: [String]) {
    if let index = items.firstIndex(where: { !$0.isNull && $0.object == nil }) {
      path.enter(index: index)
      errors.append(.invalid(path.field, items[index], "must be an object for an array of list-type map"))
      path.leave()
      return
    }
    findRepeated(items, keys: items.map { Self.key(of: $0, keys) }) { item in
      var shown = JSONObject()
      for key in keys { shown[key] = item[key] }
      return .object(shown)
    }
  }

  /// Each is told of once, where it stands for the second time.
  private mutating func findRepeated(
    _ items: [JSONValue], keys: [ExactText], shown: (JSONValue) -> JSONValue
  ) {
    var counts: [ExactText: Int] = [:]
    counts.reserveCapacity(items.count)
    for (index, key) in keys.enumerated() {
      counts[key, default: 0] += 1
      guard counts[key] == 2 else { continue }
      path.enter(index: index)
      errors.append(.duplicate(path.field, shown(items[index])))
      path.leave()
    }
  }
}
