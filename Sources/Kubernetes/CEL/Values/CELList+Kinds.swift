internal import KubeObject

/// `==` and `+` of lists, which follow the `x-kubernetes-list-type` of the left operand.
extension CELList {
  private var kind: DeclaredType.ListKind {
    if case .json(_, let type?) = storage { type.listKind } else { .atomic }
  }

  /// Pairs the elements of two lists of the same size. The result is false if an element has no counterpart.
  func pair(with other: CELList, into pending: inout [(CELValue, CELValue)], _ work: Work)
    throws(EvaluationError) -> Bool
  {
    try work.add(count)
    if case .atomic = kind {
      for index in 0..<count { pending.append((try element(at: index), try other.element(at: index))) }
      return true
    }
    let positions = try positions(work)
    for element in try other.elements() {
      guard let position = positions[try identity(of: element, work)] else { return false }
      pending.append((try self.element(at: position), element))
    }
    return true
  }

  func concatenated(with other: CELList, _ work: Work) throws(EvaluationError) -> CELList {
    if other.isEmpty { return self }
    try work.add((count + other.count) * Work.perElement)
    guard case .json(var elements, let type?) = storage else {
      return CELList(try elements() + other.elements())
    }
    if case .atomic = kind { return CELList(try self.elements() + other.elements()) }
    var positions = try positions(work)
    for element in try other.elements() {
      let identity = try identity(of: element, work)
      if let position = positions[identity] {
        if case .map = kind { elements[position] = try element.json(work) }
      } else {
        positions[identity] = elements.count
        elements.append(try element.json(work))
      }
    }
    return CELList(json: elements, as: type)
  }

  private func positions(_ work: Work) throws(EvaluationError) -> [[ValueKey]: Int] {
    var positions: [[ValueKey]: Int] = [:]
    for index in 0..<count { positions[try identity(of: element(at: index), work)] = index }
    return positions
  }

  /// What distinguishes an element of a set or of a map list from the others.
  private func identity(of element: CELValue, _ work: Work) throws(EvaluationError) -> [ValueKey] {
    try work.add(reading: element)
    if let key = ValueKey(element) { return [key] }
    let json = try element.json(work)
    guard case .map(let keys) = kind else { return try Self.leaves(of: json, work) }
    return try Self.leaves(of: .array(keys.map { json[$0] ?? .null }), work)
  }

  /// The scalars of an atomic list or map, with the keys and sizes that give them their places.
  private static func leaves(of json: JSONValue, _ work: Work) throws(EvaluationError) -> [ValueKey] {
    var leaves: [ValueKey] = []
    var pending = [json]
    while let next = pending.popLast() {
      try work.add(Work.perElement + (next.string?.utf8.count ?? 0) / 10)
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
