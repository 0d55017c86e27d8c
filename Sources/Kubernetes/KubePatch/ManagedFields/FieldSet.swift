package import KubeObject
import Primitives

/// A set of fields, as `fieldsV1` writes it down: a tree, each node of which may be in the set itself.
package struct FieldSet: Sendable, Equatable {
  struct Node: Sendable, Equatable {
    let step: PathElement
    /// Whether the path that ends here is in the set.
    var isMember: Bool
    var below = FieldSet()

    var isEmpty: Bool { !isMember && below.isEmpty }
  }

  /// Invariant: in the order of `fieldsV1`, each step once, and none empty. So operations on two sets are merges,
  /// and nothing is hashed.
  private var nodes: [Node] = []

  package init() {}

  /// The nodes must have distinct steps, and none may be empty.
  init(_ unsorted: consuming [Node]) {
    nodes = unsorted
    let isSorted = nodes.indices.dropFirst().allSatisfy {
      PathElement.precedes(nodes[$0 - 1].step, nodes[$0].step)
    }
    if !isSorted { nodes.sort { PathElement.precedes($0.step, $1.step) } }
  }

  package var isEmpty: Bool { nodes.isEmpty }

  private func position(of step: PathElement) -> Int? {
    let index = nodes.partitioningIndex { !PathElement.precedes($0.step, step) }
    return index < nodes.count && nodes[index].step == step ? index : nil
  }

  /// Whether the step itself is in the set.
  func contains(_ step: PathElement) -> Bool { position(of: step).map { nodes[$0].isMember } ?? false }

  /// Whether the step, or anything behind it, is in the set.
  func touches(_ step: PathElement) -> Bool { position(of: step) != nil }

  subscript(_ step: PathElement) -> FieldSet { position(of: step).map { nodes[$0].below } ?? FieldSet() }

  package func union(_ other: FieldSet) -> FieldSet {
    if isEmpty { return other }
    if other.isEmpty { return self }
    var result = FieldSet()
    result.nodes.reserveCapacity(nodes.count + other.nodes.count)
    var next = 0
    for var node in nodes {
      while next < other.nodes.count, PathElement.precedes(other.nodes[next].step, node.step) {
        result.nodes.append(other.nodes[next])
        next += 1
      }
      if next < other.nodes.count, other.nodes[next].step == node.step {
        node.isMember = node.isMember || other.nodes[next].isMember
        node.below = node.below.union(other.nodes[next].below)
        next += 1
      }
      result.nodes.append(node)
    }
    result.nodes += other.nodes[next...]
    return result
  }

  package func intersection(_ other: FieldSet) -> FieldSet {
    var result = FieldSet()
    for var node in nodes {
      guard let at = other.position(of: node.step) else { continue }
      node.isMember = node.isMember && other.nodes[at].isMember
      node.below = node.below.intersection(other.nodes[at].below)
      if !node.isEmpty { result.nodes.append(node) }
    }
    return result
  }

  package func difference(_ other: FieldSet) -> FieldSet {
    if other.isEmpty { return self }
    var result = self
    for index in nodes.indices {
      guard let at = other.position(of: nodes[index].step) else { continue }
      if other.nodes[at].isMember { result.nodes[index].isMember = false }
      result.nodes[index].below = nodes[index].below.difference(other.nodes[at].below)
    }
    if result.nodes.contains(where: \.isEmpty) { result.nodes.removeAll(where: \.isEmpty) }
    return result
  }

  /// Without members of the object, and all in them.
  package func without(_ names: [String]) -> FieldSet {
    if isEmpty { return self }
    var result = self
    for name in names {
      if let at = result.position(of: .field(name)) { result.nodes.remove(at: at) }
    }
    return result
  }

  package func without(_ name: String, in field: String) -> FieldSet {
    guard let at = position(of: .field(field)) else { return self }
    var result = self
    result.nodes[at].below = nodes[at].below.without([name])
    if result.nodes[at].isEmpty { result.nodes.remove(at: at) }
    return result
  }

  /// With the fields of structs that are on the way to its own.
  func withStructs(_ schema: any MergeSchema) -> FieldSet {
    var result = self
    for (index, node) in nodes.enumerated() where !node.below.isEmpty {
      if node.step.fieldName.map(schema.names) == true { result.nodes[index].isMember = true }
      result.nodes[index].below = node.below.withStructs(FieldWalk.schema(of: node.step, schema))
    }
    return result
  }

  /// Who has a part of a list or an object that has since become atomic has all of it.
  func reconciled(with schema: any MergeSchema) -> FieldSet {
    var result = self
    for (index, node) in nodes.enumerated() where !node.below.isEmpty {
      let inner = FieldWalk.schema(of: node.step, schema)
      if case .leaf = inner.form, inner.valueKind == .list || inner.valueKind == .object {
        result.nodes[index] = Node(step: node.step, isMember: true)
      } else {
        result.nodes[index].below = node.below.reconciled(with: inner)
      }
    }
    return result
  }

  /// Each path, in order.
  package var paths: [[PathElement]] {
    nodes.flatMap { node -> [[PathElement]] in
      (node.isMember ? [[node.step]] : []) + node.below.paths.map { [node.step] + $0 }
    }
  }

  /// `fieldsV1`.
  package var json: JSONValue { json(isMember: false) }

  private func json(isMember: Bool) -> JSONValue {
    if isEmpty { return .object(JSONObject()) }
    var object = JSONObject(minimumCapacity: nodes.count + 1)
    if isMember { object.append(".", .object(JSONObject())) }
    for node in nodes { object.append(node.step.text.text, node.below.json(isMember: node.isMember)) }
    return .object(object)
  }

  /// Steps of no known form are left out.
  package init(json: JSONValue) { self.init(json.object ?? JSONObject(), depth: 0) }

  /// Whether a `fieldsV1` has any of these fields.
  func meets(_ tree: JSONObject) -> Bool {
    nodes.contains { node in
      guard let there = tree[node.step.text.text] else { return false }
      return (node.isMember && Self.endsThere(there)) || there.object.map(node.below.meets) ?? false
    }
  }

  /// Whether a `fieldsV1` has all of these fields.
  func isContained(in tree: JSONObject) -> Bool {
    nodes.allSatisfy { node in
      guard let there = tree[node.step.text.text], !node.isMember || Self.endsThere(there) else {
        return false
      }
      return node.below.isEmpty || there.object.map(node.below.isContained) ?? false
    }
  }

  /// Whether a node of a `fieldsV1` is in the set itself, and not only on the way to others.
  private static func endsThere(_ node: JSONValue) -> Bool {
    guard let below = node.object else { return true }
    return below.isEmpty || below["."] != nil
  }

  private init(_ object: JSONObject, depth: Int) {
    var nodes: [Node] = []
    // What is stored was read with a bound of depth; this one keeps the stack.
    for (key, value) in object where depth < 300 {
      guard let step = PathElement(key) else { continue }
      let below = FieldSet(value.object ?? JSONObject(), depth: depth + 1)
      let node = Node(step: step, isMember: Self.endsThere(value), below: below)
      if node.isEmpty { continue }
      if nodes.isEmpty { nodes.reserveCapacity(object.count) }
      nodes.append(node)
    }
    self.init(nodes)
  }
}
