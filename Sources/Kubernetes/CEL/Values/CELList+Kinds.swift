internal import KubeObject

/// `==` and `+` of lists, which follow the `x-kubernetes-list-type` of the left operand.
extension CELList {
  private var kind: DeclaredType.ListKind {
    if case .json(_, let type?) = storage { type.listKind } else { .atomic }
  }

  /// Pairs the elements of two lists of the same size. The result is false if an element has no counterpart.
  func pair(with other: CELList, into pending: inout [(CELValue, CELValue)]) throws(EvaluationError) -> Bool {
    if case .atomic = kind {
      for index in 0..<count { pending.append((try element(at: index), try other.element(at: index))) }
      return true
    }
    let positions = try positions()
    for element in try other.elements() {
      guard let position = positions[try identity(of: element)] else { return false }
      pending.append((try self.element(at: position), element))
    }
    return true
  }

  func concatenated(with other: CELList) throws(EvaluationError) -> CELList {
    if other.isEmpty { return self }
    guard case .json(var elements, let type?) = storage else {
      return CELList(try elements() + other.elements())
    }
    if case .atomic = kind { return CELList(try self.elements() + other.elements()) }
    var positions = try positions()
    for element in try other.elements() {
      let identity = try identity(of: element)
      if let position = positions[identity] {
        if case .map = kind { elements[position] = try element.json() }
      } else {
        positions[identity] = elements.count
        elements.append(try element.json())
      }
    }
    return CELList(json: elements, as: type)
  }

  private func positions() throws(EvaluationError) -> [[ValueKey]: Int] {
    var positions: [[ValueKey]: Int] = [:]
    for index in 0..<count { positions[try identity(of: element(at: index))] = index }
    return positions
  }

  /// What distinguishes an element of a set or of a map list from the others.
  private func identity(of element: CELValue) throws(EvaluationError) -> [ValueKey] {
    if let key = ValueKey(element) { return [key] }
    let json = try element.json()
    guard case .map(let keys) = kind else { return Self.leaves(of: json) }
    return keys.map { ValueKey(CELValue(json[$0] ?? .null)) ?? .null }
  }

  /// The scalars of an atomic list or map, with the keys and sizes that give them their places.
  private static func leaves(of json: JSONValue) -> [ValueKey] {
    var leaves: [ValueKey] = []
    var pending = [json]
    while let next = pending.popLast() {
      switch next {
      case .array(let elements):
        leaves.append(.duration(Int64(elements.count)))
        pending += elements
      case .object(let object):
        leaves.append(.duration(-1 - Int64(object.count)))
        for (key, value) in object.sorted() { pending += [value, .string(key)] }
      default: leaves.append(ValueKey(CELValue(next)) ?? .null)
      }
    }
    return leaves
  }
}
