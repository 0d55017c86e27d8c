internal import KubeObject

/// The operators of CEL. Operands have been matched against the signature, so one implementation serves many overloads.
enum Operators {
  static let (a, b) = (CELType.parameter("A"), CELType.parameter("B"))

  static var all: [Function] { planned + comparisons + arithmetic + [not, negate, membership] }

  /// The planner has nodes of its own for these, so they are only signatures.
  private static var planned: [Function] {
    let (list, map, optional) = (CELType.list(a), CELType.map(a, b), CELType.optional)
    return [
      Function(Operator.conditional, [.signature("conditional", [.bool, a, a], a)]),
      Function(Operator.and, [.signature("logical_and", [.bool, .bool], .bool)]),
      Function(Operator.or, [.signature("logical_or", [.bool, .bool], .bool)]),
      Function(Operator.notStrictlyFalse, [.signature("not_strictly_false", [.bool], .bool)]),
      Function(Operator.equals, [.signature("equals", [a, a], .bool)]),
      Function(Operator.notEquals, [.signature("not_equals", [a, a], .bool)]),
      Function(Operator.optionalSelect, [.signature("select_optional_field", [.dyn, .string], optional(a))]),
      Function(
        Operator.index,
        [
          .signature("index_list", [list, .int], a), .signature("index_map", [map, a], b),
          .signature("optional_list_index_int", [optional(list), .int], optional(a)),
          .signature("optional_map_index_value", [optional(map), a], optional(b)),
        ]),
      Function(
        Operator.optionalIndex,
        [
          .signature("list_optindex_optional_int", [list, .int], optional(a)),
          .signature("optional_list_optindex_optional_int", [optional(list), .int], optional(a)),
          .signature("map_optindex_optional_value", [map, a], optional(b)),
          .signature("optional_map_optindex_optional_value", [optional(map), a], optional(b)),
        ]),
      Function(
        "or", [.signature("optional_or_optional", isMember: true, [optional(a), optional(a)], optional(a))]),
      Function("orValue", [.signature("optional_orValue_value", isMember: true, [optional(a), a], a)]),
      Function(
        StandardMacros.mapInsert,
        [
          .signature("@mapInsert_map_key_value", [map, a, b], map),
          .signature("@mapInsert_map_map", [map, map], map),
        ]),
    ]
  }

  private static var not: Function {
    Function(Operator.not, [Overload("logical_not", [.bool], .bool) { .bool($0[0].bool == false) }])
  }

  private static var negate: Function {
    let overloads = [CELType.double, .int].map { type in
      Overload("negate_\(type.overloadName)", [type], type) { arguments throws(EvaluationError) in
        if case .double(let value) = arguments[0] { return .double(-value) }
        return try Arithmetic.subtract(.int(0), arguments[0])
      }
    }
    return Function(Operator.negate, overloads)
  }

  private static var membership: Function {
    let inList = Overload(
      "in_list", [a, .list(a)], .bool, cost: { arguments, _ in arguments[1].costSize }
    ) {
      arguments throws(EvaluationError) in
      let list = try arguments.list(1)
      for index in 0..<list.count {
        try arguments.work.add(1)
        if try arguments[0].equals(list.element(at: index), arguments.work) { return .bool(true) }
      }
      return .bool(false)
    }
    let inMap = Overload("in_map", [a, .map(a, b)], .bool) { arguments throws(EvaluationError) in
      .bool(try arguments.map(at: 1).value(for: arguments[0]) != nil)
    }
    return Function(Operator.in, [inList, inMap])
  }

  private static var comparisons: [Function] {
    let numbers: [CELType] = [.int, .uint, .double]
    let ordered: [CELType] = numbers + [.bool, .string, .bytes, .timestamp, .duration]
    let pairs =
      ordered.map { [$0, $0] } + numbers.flatMap { left in numbers.filter { $0 != left }.map { [left, $0] } }
    let relations: [(String, String, ClosedRange<Int>)] = [
      ("_<_", "less", -1 ... -1), ("_<=_", "less_equals", -1...0), ("_>_", "greater", 1...1),
      ("_>=_", "greater_equals", 0...1),
    ]
    let cost: Overload.Cost = { arguments, _ in arguments[0].comparisonCost(arguments[1]) }
    return relations.map { name, prefix, orders in
      let overloads = pairs.map { pair in
        let suffix = pair[0] == pair[1] ? "" : "_" + pair[1].overloadName
        return Overload(
          "\(prefix)_\(pair[0].overloadName)\(suffix)", pair, .bool, cost: pair[0].isText ? cost : nil
        ) {
          arguments throws(EvaluationError) in .bool(orders.contains(try arguments[0].compare(arguments[1])))
        }
      }
      return Function(name, overloads)
    }
  }

  private static var arithmetic: [Function] {
    let numbers: [[CELType]] = [[.int, .int, .int], [.uint, .uint, .uint], [.double, .double, .double]]
    let times: [[CELType]] = [[.duration, .duration, .duration], [.timestamp, .duration, .timestamp]]
    let sums: [[CELType]] = [
      [.string, .string, .string], [.bytes, .bytes, .bytes], [.duration, .timestamp, .timestamp],
    ]
    let lists = Overload("add_list", [.list(a), .list(a)], .list(a)) {
      arguments throws(EvaluationError) in
      .list(try arguments.list(0).concatenated(with: arguments.list(1), arguments.work))
    }
    return [
      Function(Operator.add, overloads("add", numbers + times + sums, Arithmetic.add) + [lists]),
      Function(
        "_-_",
        overloads("subtract", numbers + times + [[.timestamp, .timestamp, .duration]], Arithmetic.subtract)),
      Function("_*_", overloads("multiply", numbers, Arithmetic.multiply)),
      Function("_/_", overloads("divide", numbers, Arithmetic.divide)),
      Function("_%_", overloads("modulo", numbers.dropLast(), Arithmetic.remainder)),
    ]
  }

  /// A signature is the two operands and the result.
  private static func overloads(
    _ prefix: String, _ signatures: [[CELType]],
    _ operation: @escaping @Sendable (CELValue, CELValue) throws(EvaluationError) -> CELValue
  ) -> [Overload] {
    let cost: Overload.Cost = { arguments, _ in
      Overload.traversalCost(arguments[0].costSize + arguments[1].costSize)
    }
    return signatures.map { types in
      let suffix = types[0] == .duration || types[0] == .timestamp ? "_" + types[1].overloadName : ""
      return Overload(
        "\(prefix)_\(types[0].overloadName)\(suffix)", [types[0], types[1]], types[2],
        cost: types[0].isText ? cost : nil
      ) { arguments throws(EvaluationError) in try operation(arguments[0], arguments[1]) }
    }
  }
}

extension CELType {
  /// The name in the identifiers of cel-go's overloads.
  var overloadName: String {
    switch self {
    case .int, .uint: name + "64"
    default: checkerText
    }
  }

  var isText: Bool { self == .string || self == .bytes }
}
