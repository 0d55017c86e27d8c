/// A call of a function. It picks the first of the checker's overloads that fits the values.
final class CallNode: Node {
  private let function: Function
  private let operands: [any Node]
  private let overloads: [Overload]
  private let cost: Overload.Cost?

  init(_ function: Function, _ operands: [any Node], overloads: [Overload]) {
    (self.function, self.operands, self.overloads) = (function, operands, overloads)
    cost = (overloads.count == 1 ? overloads[0].cost : nil) ?? function.cost
  }

  func evaluate(_ frame: inout Frame) throws(EvaluationError) -> CELValue {
    if operands.count > 2 { return try evaluateMany(&frame) }
    var failure: EvaluationError?
    let one = operands.isEmpty ? .null : try operands[0].evaluate(&frame, deferring: &failure)
    let two = operands.count < 2 ? .null : try operands[1].evaluate(&frame, deferring: &failure)
    return try call(Arguments(one, two, count: operands.count, work: frame.work), failure: failure, &frame)
  }

  private func evaluateMany(_ frame: inout Frame) throws(EvaluationError) -> CELValue {
    var values: [CELValue] = []
    for operand in operands { values.append(try operand.evaluate(&frame)) }
    return try call(Arguments(values, work: frame.work), failure: nil, &frame)
  }

  /// A call has its cost even if it or an argument fails.
  private func call(_ arguments: Arguments, failure: EvaluationError?, _ frame: inout Frame)
    throws(EvaluationError)
    -> CELValue
  {
    let result: CELValue
    do throws(EvaluationError) {
      if let failure { throw failure }
      result = try dispatch(arguments)
    } catch {
      if case .failed = error { try frame.charge(cost?(arguments, nil) ?? 1) }
      throw error
    }
    try frame.charge(cost?(arguments, result) ?? 1)
    return result
  }

  private func dispatch(_ arguments: Arguments) throws(EvaluationError) -> CELValue {
    for index in 0..<arguments.count { try arguments.work.add(reading: arguments[index]) }
    for index in overloads.indices where overloads[index].accepts(arguments) {
      return try overloads[index].implementation(arguments)
    }
    throw mismatch(arguments)
  }

  /// cel-go words this error by how the function is implemented there.
  private func mismatch(_ arguments: Arguments) -> EvaluationError {
    let name = function.name
    if [Operator.not, Operator.in, "contains", "startsWith", "endsWith"].contains(name) {
      return .noSuchOverload
    }
    guard name.hasSuffix("_") || name == "size" || name == "matches" else {
      return .failed("no such overload: \(name)(\(arguments.map(\.typeName).joined(separator: ", ")))")
    }
    let fitsFirst = arguments.isEmpty || function.overloads.contains { $0.parameters[0].admits(arguments[0]) }
    return fitsFirst ? .noSuchOverload : .failed("no such overload: \(name)")
  }
}

extension Overload {
  fileprivate func accepts(_ arguments: Arguments) -> Bool {
    for index in parameters.indices where !parameters[index].admits(arguments[index]) { return false }
    return true
  }
}

extension CELType {
  /// Of a list it looks at the first element only, as cel-go does.
  fileprivate func admits(_ value: CELValue) -> Bool {
    switch self {
    case .dyn, .parameter, .error: return true
    case .null: return value.isNull
    case .bool: if case .bool = value { return true }
    case .int: if case .int = value { return true }
    case .uint: if case .uint = value { return true }
    case .double: if case .double = value { return true }
    case .string: if case .string = value { return true }
    case .bytes: if case .bytes = value { return true }
    case .timestamp: if case .timestamp = value { return true }
    case .duration: if case .duration = value { return true }
    case .map: if case .map = value { return true }
    case .type, .opaque, .object: return name == value.typeName
    case .list(let element):
      guard case .list(let list) = value else { return false }
      if case .parameter = element { return true }
      return list.isEmpty || ((try? list.element(at: 0)).map(element.admits) ?? true)
    }
    return false
  }
}
