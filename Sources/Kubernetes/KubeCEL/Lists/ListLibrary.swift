internal import CEL

/// cel-go's lists extension in version 3: the functions that make a list.
enum ListLibrary {
  static let comparableTypes: [CELType] = [
    .int, .uint, .double, .bool, .duration, .timestamp, .string, .bytes,
  ]
  private static let anyList = CELType.list(.parameter("T"))
  private static let sortByKeys = "@sortByAssociatedKeys"

  static let functions: [Function] = [
    .member("slice", [anyList, .int, .int], anyList, cost: resultCost, slice),
    .member("flatten", [.list(anyList)], anyList, cost: flattenCost, flatten),
    .member("flatten", [.list(.dyn), .int], .list(.dyn), flatten),
    .member("distinct", [anyList], anyList, cost: pairwiseCost, distinct),
    .member("reverse", [anyList], anyList, cost: resultCost) { call throws(EvaluationError) in
      .list(Array(try call.elements(0).reversed()))
    },
    .global("lists.range", [.int], .list(.int), cost: resultCost) { call throws(EvaluationError) in
      let count = max(0, try call.int(0))
      // The cost is charged only after the call.
      if count > KubeLimits.perCall { throw .costLimit }
      return .list((0..<count).map(CELValue.int))
    },
    Function("sort", comparableTypes.map { sortOverload([.list($0)], key: $0) }),
    Function(sortByKeys, comparableTypes.map { sortOverload([anyList, .list($0)], key: $0) }),
  ]

  /// `list.sortBy(x, key)` sorts by `list.map(x, key)`, and evaluates `list` once.
  static let sortBy = Macro("sortBy", argumentCount: 2) { builder, target, arguments throws(Issue) in
    guard let target else { return nil }
    switch target.kind {
    case .literal, .map, .object:
      throw Issue(
        "sortBy can only be applied to a list, identifier, comprehension, call or select expression",
        at: target)
    default: break
    }
    guard let variable = arguments[0].identifier else {
      throw Issue("argument is not an identifier", at: arguments[0])
    }
    let input = "@__sortBy_input__"
    let keys = builder.map(builder.identifier(input), variables: [variable], transform: arguments[1])
    return builder.bind(
      input, to: target, in: builder.call(sortByKeys, on: builder.identifier(input), [keys]))
  }

  private static func newListCost(_ steps: Double) -> UInt64 { UInt64(min(max(steps, 0), 1e18)) + 11 }

  private static let resultCost: Overload.Cost = { _, result in newListCost(Double(result?.costSize ?? 1)) }

  private static let flattenCost: Overload.Cost = { call, _ in
    newListCost(Double(call[0].costSize) * Double(call.count > 1 ? call[1].int ?? 1 : 1))
  }

  /// Comparing each element of the last argument with each.
  private static let pairwiseCost: Overload.Cost = { call, _ in
    guard let list = call.last?.list, !list.isEmpty else { return newListCost(0) }
    let type = (try? list.element(at: 0))?.typeName
    return newListCost(Double(list.count * list.count) * (type == "string" || type == "bytes" ? 2.1 : 2))
  }

  private static func slice(_ call: Arguments) throws(EvaluationError) -> CELValue {
    let (list, start, end) = (try call.list(0), try call.int(1), try call.int(2))
    func invalid(_ reason: String) -> EvaluationError { .failed("cannot slice(\(start), \(end)), \(reason)") }
    if start < 0 || end < 0 { throw invalid("negative indexes not supported") }
    if start > end { throw invalid("start index must be less than or equal to end index") }
    if end > list.count { throw invalid("list is length \(list.count)") }
    return .list(try (Int(start)..<Int(end)).map(list.element(at:)))
  }

  private static func flatten(_ call: Arguments) throws(EvaluationError) -> CELValue {
    let depth = call.count > 1 ? try call.int(1) : 1
    if depth < 0 { throw .failed("level must be non-negative") }
    var result = try call.elements(0)
    for _ in 0..<depth {
      guard result.contains(where: { $0.list != nil }) else { break }
      // An element takes about 20 bytes, and the cost ignores how many the result has.
      try call.addWork(result.reduce(0) { $0 + 5 * ($1.list?.count ?? 1) })
      var flatter: [CELValue] = []
      for element in result { flatter += try element.list?.elements() ?? [element] }
      result = flatter
    }
    return .list(result)
  }

  private static func distinct(_ call: Arguments) throws(EvaluationError) -> CELValue {
    if pairwiseCost(call, nil) > KubeLimits.perCall { throw .costLimit }
    var result: [CELValue] = []
    for element in try call.elements(0) where try call.firstIndex(of: element, in: result) == nil {
      result.append(element)
    }
    return .list(result)
  }

  private static func sortOverload(_ parameters: [CELType], key: CELType) -> Overload {
    Overload(
      "list_\(key.name)_sort", isMember: true, parameters, parameters[0], cost: pairwiseCost,
      implementation: sort)
  }

  /// Sorts the first argument by the last.
  private static func sort(_ call: Arguments) throws(EvaluationError) -> CELValue {
    let (elements, keys) = (try call.elements(0), try call.elements(call.count - 1))
    guard keys.allSatisfy({ $0.typeName == keys[0].typeName }) else {
      throw .failed("list elements must have the same type")
    }
    // If the type of the elements was not known to the checker, the call costs only 1.
    let levels = Int.bitWidth - keys.count.leadingZeroBitCount
    try call.addWork(levels * keys.reduce(0) { $0 + 1 + ($1.string?.utf8.count ?? $1.size ?? 0) / 64 })
    return .list(keys.indices.sorted { (try? keys[$0].compare(keys[$1])) == -1 }.map { elements[$0] })
  }
}
