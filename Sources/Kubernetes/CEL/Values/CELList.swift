package import KubeObject

/// A list of values, or a view of a JSON array. Reading an element fails if the JSON does not fit its schema.
package struct CELList: Sendable {
  enum Storage: Sendable {
    case values([CELValue], depth: Int)
    case json([JSONValue], DeclaredType?)
  }

  let storage: Storage

  package init(_ elements: [CELValue]) {
    var depth = 0
    for element in elements { depth = max(depth, element.depth) }
    storage = .values(elements, depth: depth + 1)
  }

  /// `type` is the type of the list, not of its elements.
  package init(json elements: [JSONValue], as type: DeclaredType? = nil) { storage = .json(elements, type) }

  package var count: Int {
    switch storage {
    case .values(let elements, _): elements.count
    case .json(let elements, _): elements.count
    }
  }

  package var isEmpty: Bool { count == 0 }

  var depth: Int { if case .values(_, let depth) = storage { depth } else { 0 } }

  /// The index must be in `0..<count`.
  package func element(at index: Int) throws(EvaluationError) -> CELValue {
    switch storage {
    case .values(let elements, _): elements[index]
    case .json(let elements, let type): try CELValue(elements[index], as: type?.element)
    }
  }

  package func elements() throws(EvaluationError) -> [CELValue] {
    if case .values(let elements, _) = storage { return elements }
    return try (0..<count).map(element(at:))
  }
}
