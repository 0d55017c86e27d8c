internal import KubeObject

/// The elements of a list before an update. Only in a list of type map can one tell which element was which.
struct OldElements {
  private let keys: [String]
  private var elements: [[UInt8]: JSONValue] = [:]

  init(_ old: JSONValue?, _ node: RuleNode) {
    keys = node.mapKeys
    guard !keys.isEmpty else { return }
    for element in old?.array?.reversed() ?? [] {
      if let key = key(of: element) { elements[key] = element }
    }
  }

  subscript(element: JSONValue) -> JSONValue? {
    elements.isEmpty ? nil : key(of: element).flatMap { elements[$0] }
  }

  private func key(of element: JSONValue) -> [UInt8]? {
    let values = keys.compactMap { element[$0] }
    return values.count == keys.count ? JSONValue.array(values).encoded() : nil
  }
}

extension RuleNode {
  /// Whether an update leaves a value as it was, for ratcheting. The order of a list of type map does not count.
  /// As in Kubernetes, a field without a schema counts as changed, and so does every whole object by its metadata.
  func isUnchanged(_ value: JSONValue, from old: JSONValue) -> Bool {
    switch (value, old) {
    case (.object(let fields), .object(let before)):
      return fields.count == before.count
        && fields.allSatisfy { name, field in
          guard let node = properties[ExactText(name)] ?? additional, let old = before[name] else {
            return false
          }
          return node.isUnchanged(field, from: old)
        }
    case (.array(let elements), .array(let before)) where !mapKeys.isEmpty:
      let known = OldElements(old, self)
      return elements.count == before.count
        && elements.allSatisfy { element in
          known[element].flatMap { items?.isUnchanged(element, from: $0) } ?? false
        }
    default: return value == old
    }
  }
}
