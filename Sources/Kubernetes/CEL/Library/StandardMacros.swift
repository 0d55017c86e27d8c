/// The macros of CEL, of optionals and of two-variable comprehensions. They expand to cel-go's trees, because both the
/// estimated and the actual cost are those of the expansion.
enum StandardMacros {
  static let mapInsert = "cel.@mapInsert"

  private typealias Loop =
    @Sendable (inout ExpressionBuilder, _ range: Expression, _ variables: [String], _ rest: [Expression]) ->
    Expression

  static var all: [Macro] {
    var macros: [Macro] = [has, optionalMap("optMap", wraps: true), optionalMap("optFlatMap", wraps: false)]
    for count in 1...2 {
      macros += [
        loop("all", variables: count, quantifier(isUniversal: true)),
        loop("exists", variables: count, quantifier(isUniversal: false)),
        loop("exists_one", variables: count, existsOne), loop("existsOne", variables: count, existsOne),
        loop("map", variables: 1, others: count, transformList),
        loop("transformList", variables: 2, others: count, transformList),
        loop("transformMap", variables: 2, others: count, transformMap(keepsKey: true)),
        loop("transformMapEntry", variables: 2, others: count, transformMap(keepsKey: false)),
      ]
    }
    let filter = loop("filter", variables: 1) { builder, range, variables, rest in
      builder.map(range, variables: variables, filter: rest[0], transform: builder.identifier(variables[0]))
    }
    return macros + [filter]
  }

  private static let has = Macro("has", argumentCount: 1, isMember: false) {
    builder, _, arguments throws(Issue) in
    guard case .select(let operand, let field) = arguments[0].kind else {
      throw Issue("invalid argument to has() macro", at: arguments[0])
    }
    return builder.make(.has(operand, field: field))
  }

  private static func loop(_ name: String, variables count: Int, others: Int = 1, _ expand: @escaping Loop)
    -> Macro
  {
    let notAName =
      name == "map" || name == "filter" ? "argument is not an identifier" : "argument must be a simple name"
    return Macro(name, argumentCount: count + others) { builder, range, arguments throws(Issue) in
      var variables: [String] = []
      for argument in arguments.prefix(count) {
        guard let variable = argument.identifier else { throw Issue(notAName, at: argument) }
        if variables.contains(variable) { throw Issue("duplicate variable name: \(variable)", at: argument) }
        if variable == "__result__" {
          throw Issue("iteration variable overwrites accumulator variable", at: argument)
        }
        variables.append(variable)
      }
      return range.map { expand(&builder, $0, variables, Array(arguments.dropFirst(count))) }
    }
  }

  private static func quantifier(isUniversal: Bool) -> Loop {
    { builder, range, variables, rest in
      let accumulator = builder.identifier(ExpressionBuilder.accumulator)
      let isUndecided = isUniversal ? accumulator : builder.call(Operator.not, [accumulator])
      return builder.fold(
        range, variables: variables, initial: builder.literal(.bool(isUniversal)),
        condition: builder.call(Operator.notStrictlyFalse, [isUndecided]),
        step: builder.call(isUniversal ? Operator.and : Operator.or, [accumulator, rest[0]]))
    }
  }

  private static let existsOne: Loop = { builder, range, variables, rest in
    let operands = [builder.identifier(ExpressionBuilder.accumulator), builder.literal(.int(1))]
    return builder.fold(
      range, variables: variables, initial: builder.literal(.int(0)), filter: rest[0],
      step: builder.call(Operator.add, operands), result: builder.call(Operator.equals, operands))
  }

  private static let transformList: Loop = { builder, range, variables, rest in
    builder.map(range, variables: variables, filter: rest.dropLast().first, transform: rest[rest.count - 1])
  }

  private static func transformMap(keepsKey: Bool) -> Loop {
    { builder, range, variables, rest in
      var operands = [builder.identifier(ExpressionBuilder.accumulator), rest[rest.count - 1]]
      if keepsKey { operands.insert(builder.identifier(variables[0]), at: 1) }
      return builder.fold(
        range, variables: variables, initial: builder.make(.map([])), filter: rest.dropLast().first,
        step: builder.call(mapInsert, operands))
    }
  }

  private static func optionalMap(_ name: String, wraps: Bool) -> Macro {
    Macro(name, argumentCount: 2) { builder, target, arguments throws(Issue) in
      guard let variable = arguments[0].identifier else {
        throw Issue("\(name)() variable name must be a simple identifier", at: arguments[0])
      }
      let mapped = builder.bind(variable, to: builder.call("value", on: target, []), in: arguments[1])
      let result = wraps ? builder.call("optional.of", [mapped]) : mapped
      return builder.call(
        Operator.conditional,
        [builder.call("hasValue", on: target, []), result, builder.call("optional.none", [])])
    }
  }
}
