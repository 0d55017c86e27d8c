internal import CEL

/// The receiver or an argument of a call.
struct Operand {
  let node: Expression
  let type: CELType
  let cost: UInt64
  let path: ValuePath?
  let knownSize: SizeRange?

  var size: SizeRange { knownSize ?? .unknown }
}

/// The cost of a call without that of its operands, and the size of its result if the function tells it.
struct CallEstimate {
  let cost: UInt64
  let size: SizeRange?

  init(_ cost: UInt64, size: SizeRange? = nil) {
    self.cost = cost
    self.size = size
  }
}

/// A call, and the estimates for CEL's standard functions.
struct CallSite {
  let function: String
  let target: Operand?
  let arguments: [Operand]
  let sizes: CostEstimate.SizeBound

  var operandsCost: UInt64 {
    if function == Operator.conditional {
      return arguments[0].cost.plus(max(arguments[1].cost, arguments[2].cost))
    }
    return arguments.reduce(target?.cost ?? 0) { $0.plus($1.cost) }
  }

  /// The size of the receiver, or of the first argument if there is none.
  var subject: SizeRange { (target ?? arguments.first)?.size ?? .unknown }

  func estimate(_ overload: String) -> CallEstimate {
    listEstimate(overload) ?? stringEstimate() ?? kubernetesEstimate(overload) ?? standardEstimate(overload)
  }

  private func standardEstimate(_ overload: String) -> CallEstimate {
    switch function {
    case Operator.and, Operator.or: return CallEstimate(0)
    case Operator.conditional: return CallEstimate(0, size: arguments[1].size.union(arguments[2].size))
    case Operator.equals, Operator.notEquals: return comparison
    default: break
    }
    switch overload {
    case "less_string", "less_equals_string", "greater_string", "greater_equals_string", "less_bytes",
      "less_equals_bytes", "greater_bytes", "greater_equals_bytes":
      return comparison
    case "add_string", "add_bytes", "add_list":
      let sum = subject + arguments[1].size
      return CallEstimate(overload == "add_list" ? 1 : sum.traversal, size: sum)
    case "in_list": return CallEstimate(arguments[1].size.max.scaled(by: 1))
    case "starts_with_string", "ends_with_string": return CallEstimate(arguments[0].size.traversal)
    case "contains_string": return CallEstimate(subject.traversal.times(arguments[0].size.traversal))
    case "matches_string": return CallEstimate(patternCost)
    // An unknown size wraps around here, as it does in cel-go.
    case "string_to_bytes":
      return CallEstimate(subject.traversal, size: SizeRange(min: subject.min, max: subject.max &* 4))
    case "bytes_to_string":
      return CallEstimate(subject.traversal, size: SizeRange(min: subject.min / 4, max: subject.max))
    default: return CallEstimate(1)
    }
  }

  private var comparison: CallEstimate { CallEstimate(min(subject.traversal, arguments[1].size.traversal)) }

  /// A pattern is taken to have a state for every four of its characters.
  var patternCost: UInt64 { (subject + .exactly(1)).traversal.times(arguments[0].size.max.scaled(by: 0.25)) }
}
