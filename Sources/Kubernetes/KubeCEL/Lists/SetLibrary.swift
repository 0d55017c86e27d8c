internal import CEL

/// cel-go's sets extension, which takes lists for sets.
enum SetLibrary {
  static let functions: [Function] = [
    relation("sets.contains", passes: 1) { call, one, other throws(EvaluationError) in
      try !call.hasElement(of: other, in: one, isMember: false)
    },
    relation("sets.intersects", passes: 1) { call, one, other throws(EvaluationError) in
      try call.hasElement(of: one, in: other, isMember: true)
    },
    relation("sets.equivalent", passes: 2) { call, one, other throws(EvaluationError) in
      if try call.hasElement(of: other, in: one, isMember: false) { return false }
      return try !call.hasElement(of: one, in: other, isMember: false)
    },
  ]

  private static func relation(
    _ name: String, passes: UInt64,
    _ holds: @escaping @Sendable (Arguments, [CELValue], [CELValue]) throws(EvaluationError) -> Bool
  ) -> Function {
    let set = CELType.list(.parameter("T"))
    let cost: Overload.Cost = { call, _ in 1 + passes * call[0].costSize * call[1].costSize }
    return .global(name, [set, set], .bool, cost: cost) { call throws(EvaluationError) in
      // The cost is charged only after the call.
      if cost(call, nil) > KubeLimits.perCall { throw .costLimit }
      return .bool(try holds(call, call.elements(0), call.elements(1)))
    }
  }
}

extension Arguments {
  /// Whether an element of `list` is in `set`, or, if `isMember` is false, whether one is not.
  fileprivate func hasElement(of list: [CELValue], in set: [CELValue], isMember: Bool) throws(EvaluationError)
    -> Bool
  {
    for element in list where (try firstIndex(of: element, in: set) != nil) == isMember { return true }
    return false
  }
}
