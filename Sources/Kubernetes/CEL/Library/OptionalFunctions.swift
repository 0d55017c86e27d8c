internal import KubeObject

/// The functions of optionals. `or` and `orValue` are with the operators.
enum OptionalFunctions {
  static var all: [Function] {
    let (a, optional) = (Operators.a, CELType.optional(Operators.a))
    return [
      function("optional.of", "optional_of", [a], optional) { arguments throws(EvaluationError) in
        try CELValue.optional(arguments[0]).withinDepthLimit()
      },
      function("optional.ofNonZeroValue", "optional_ofNonZeroValue", [a], optional) {
        arguments throws(EvaluationError) in
        try CELValue.optional(isZero(arguments[0]) ? nil : arguments[0]).withinDepthLimit()
      },
      function("optional.none", "optional_none", [], optional) { _ in .optional(nil) },
      function("hasValue", "optional_hasValue", [optional], .bool) { arguments throws(EvaluationError) in
        .bool(try wrapped(arguments[0]) != nil)
      },
      function("value", "optional_value", [optional], a) { arguments throws(EvaluationError) in
        guard let value = try wrapped(arguments[0]) else { throw .failed("optional.none() dereference") }
        return value
      },
      function("first", "list_first", [.list(a)], optional) { arguments throws(EvaluationError) in
        try end(of: arguments.list(0), isLast: false)
      },
      function("last", "list_last", [.list(a)], optional) { arguments throws(EvaluationError) in
        try end(of: arguments.list(0), isLast: true)
      },
      Function(
        "optional.unwrap", [Overload("optional_unwrap", [.list(optional)], .list(a), implementation: unwrap)]),
      Function(
        "unwrapOpt",
        [Overload("optional_unwrapOpt", isMember: true, [.list(optional)], .list(a), implementation: unwrap)]),
    ]
  }

  /// A function is a member unless its name is qualified.
  private static func function(
    _ name: String, _ id: String, _ parameters: [CELType], _ result: CELType,
    _ body: @escaping Overload.Implementation
  ) -> Function {
    Function(name, [Overload(id, isMember: !name.contains("."), parameters, result, implementation: body)])
  }

  private static func wrapped(_ value: CELValue) throws(EvaluationError) -> CELValue? {
    guard case .optional(let wrapped) = value else { throw .failed("value \(value) is not optional") }
    return wrapped
  }

  private static func end(of list: CELList, isLast: Bool) throws(EvaluationError) -> CELValue {
    .optional(list.isEmpty ? nil : try list.element(at: isLast ? list.count - 1 : 0))
  }

  private static func unwrap(_ arguments: Arguments) throws(EvaluationError) -> CELValue {
    let list = try arguments.list(0)
    try arguments.work.add(list.count * Work.perElement)
    var values: [CELValue] = []
    for element in try list.elements() { if let value = try wrapped(element) { values.append(value) } }
    return .list(values)
  }

  private static func isZero(_ value: CELValue) -> Bool {
    switch value {
    case .null, .bool(false), .int(0), .uint(0), .double(0), .duration(0): true
    case .timestamp(let time): time == Timestamp(seconds: -62_135_596_800)
    case .map(let map): map.count == 0
    default: value.size == 0
    }
  }
}
