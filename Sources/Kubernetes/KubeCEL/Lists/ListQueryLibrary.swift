internal import CEL

/// Kubernetes' lists library: the functions that compute a value from a list.
enum ListQueryLibrary {
  static let functions: [Function] = comparisons + sums + searches

  private static let comparisons: [Function] = ListLibrary.comparableTypes.flatMap { type -> [Function] in
    [
      .member("isSorted", [.list(type)], .bool, cost: RuntimeCost.deepTraversal) {
        call throws(EvaluationError) in
        let elements = try comparableElements(call)
        return .bool(!zip(elements, elements.dropFirst()).contains { precedes($1, $0) })
      },
      .member("min", [.list(type)], type, cost: RuntimeCost.deepTraversal) { call throws(EvaluationError) in
        guard let least = try comparableElements(call).min(by: precedes) else {
          throw .failed("min called on empty list")
        }
        return least
      },
      .member("max", [.list(type)], type, cost: RuntimeCost.deepTraversal) { call throws(EvaluationError) in
        guard let greatest = try comparableElements(call).max(by: precedes) else {
          throw .failed("max called on empty list")
        }
        return greatest
      },
    ]
  }

  private static let sums: [Function] = [
    sum(.int, zero: .int(0)), sum(.uint, zero: .uint(0)), sum(.double, zero: .double(0)),
    sum(.duration, zero: .duration(0)),
  ]

  /// The strings library has set the cost of these names.
  private static let searches: [Function] = [
    .member("indexOf", [.list(.parameter("A")), .parameter("A")], .int) { call throws(EvaluationError) in
      .int(Int64(try call.firstIndex(of: call[1], in: call.elements(0)) ?? -1))
    },
    .member("lastIndexOf", [.list(.parameter("A")), .parameter("A")], .int) { call throws(EvaluationError) in
      let elements = Array(try call.elements(0).reversed())
      return .int(
        Int64(elements.count - 1 - (try call.firstIndex(of: call[1], in: elements) ?? elements.count)))
    },
  ]

  private static func comparableElements(_ call: Arguments) throws(EvaluationError) -> [CELValue] {
    let elements = try call.elements(0)
    for element in elements {
      switch element {
      case .null, .list, .map, .type, .optional, .opaque: throw .noSuchOverload
      case .string(let text): try call.addWork(text.utf8.count / 10)
      case .bytes(let bytes): try call.addWork(bytes.count / 10)
      default: break
      }
    }
    return elements
  }

  /// Of two values that have no order, neither precedes the other.
  private static func precedes(_ one: CELValue, _ other: CELValue) -> Bool { (try? one.compare(other)) == -1 }

  private static func sum(_ type: CELType, zero: CELValue) -> Function {
    .member("sum", [.list(type)], type, cost: RuntimeCost.deepTraversal) { call throws(EvaluationError) in
      var total = zero
      for element in try call.elements(0) {
        switch (total, element) {
        case (.int(let one), .int(let other)): total = .int(try add(one, other))
        case (.uint(let one), .uint(let other)): total = .uint(try add(one, other))
        case (.duration(let one), .duration(let other)): total = .duration(try add(one, other))
        case (.double(let one), .double(let other)): total = .double(one + other)
        default: throw .noSuchOverload
        }
      }
      return total
    }
  }

  private static func add<Number: FixedWidthInteger>(_ one: Number, _ other: Number) throws(EvaluationError)
    -> Number
  {
    let (sum, overflows) = one.addingReportingOverflow(other)
    if overflows { throw .failed(Number.isSigned ? "integer overflow" : "unsigned integer overflow") }
    return sum
  }
}

extension Arguments {
  func firstIndex(of value: CELValue, in elements: [CELValue]) throws(EvaluationError) -> Int? {
    for index in elements.indices where try equal(elements[index], value) { return index }
    return nil
  }
}
