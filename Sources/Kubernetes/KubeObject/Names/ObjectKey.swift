/// Where an object is among those of its resource.
package struct ObjectKey: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// Empty for what belongs to no namespace.
  package let namespace: String
  package let name: String

  package init(namespace: String = "", name: String) {
    self.namespace = namespace
    self.name = name
  }

  package var description: String { namespace.isEmpty ? name : "\(namespace)/\(name)" }

  package static func == (one: ObjectKey, other: ObjectKey) -> Bool {
    exactly(one.name, other.name) && exactly(one.namespace, other.namespace)
  }

  package func hash(into hasher: inout Hasher) {
    hasher.combine(name)
    hasher.combine(namespace)
  }

  package static func < (one: ObjectKey, other: ObjectKey) -> Bool {
    if !exactly(one.namespace, other.namespace) {
      return ExactText(one.namespace) < ExactText(other.namespace)
    }
    return ExactText(one.name) < ExactText(other.name)
  }
}

extension JSONValue {
  package var key: ObjectKey { ObjectKey(namespace: namespace, name: name) }
}
