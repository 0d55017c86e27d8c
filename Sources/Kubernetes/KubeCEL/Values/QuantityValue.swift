internal import CEL
internal import KubeObject

/// The value of `quantity(text)`.
struct QuantityValue: LibraryValue {
  static let type = CELType.object(ObjectType("kubernetes.Quantity"))

  let amount: Quantity
  /// Kubernetes keeps an amount as a 64-bit number times ten to this power, or, if this is nil, as a big number of
  /// billionths. Expressions see the difference: neither `1000m` nor `1.5Gi` is an integer there.
  let scale: Int?

  func equals(_ other: CELValue) throws(EvaluationError) -> Bool { try amount == peer(other).amount }

  static let functions: [Function] = conversions + arithmetic + comparisons { $0.amount }

  private static let conversions: [Function] = [
    .global("quantity", [.string], type, cost: RuntimeCost.traversal, parse),
    .global("isQuantity", [.string], .bool, cost: RuntimeCost.traversal) { call throws(EvaluationError) in
      .bool(Quantity(try call.string(0)) != nil)
    },
    .global("sign", [type], .int) { call throws(EvaluationError) in
      .int(Int64(try call.opaque(0, as: Self.self).amount.sign))
    },
    property("isInteger", .bool) { .bool($0.isInteger) },
    .member("asInteger", [type], .int) { call throws(EvaluationError) in
      let value = try call.opaque(0, as: Self.self)
      guard value.isInteger else { throw .failed("cannot convert value to integer") }
      return .int(value.amount.value)
    },
    property("asApproximateFloat", .double) { .double($0.approximation) },
  ]

  private static let arithmetic: [Function] = [type, CELType.int].flatMap { operand -> [Function] in
    [
      .member("add", [type, operand], type) { call throws(EvaluationError) in try combine(call, +) },
      .member("sub", [type, operand], type) { call throws(EvaluationError) in try combine(call, -) },
    ]
  }

  private var isInteger: Bool { (scale ?? -1) >= 0 && Quantity(amount.value) == amount }

  /// The digits times a power of ten, with the rounding errors of both.
  private var approximation: Double {
    // A sum has the format of its first term, and this one shows the amount as digits and an exponent.
    let one = Quantity(1, format: .decimalExponent)
    let parts = (one + amount - one).canonical.split(separator: "e")
    let exponent = parts.count > 1 ? Int(parts[1]) ?? 0 : 0
    let scale = scale ?? -9
    return (Double("\(parts[0])e\(exponent - scale)") ?? 0) * (Double("1e\(scale)") ?? 0)
  }

  private static func combine(_ call: Arguments, _ operation: (Quantity, Quantity) -> Quantity)
    throws(EvaluationError)
    -> CELValue
  {
    let one = try call.opaque(0, as: Self.self)
    let other: Self =
      if let number = call[1].int { Self(amount: Quantity(number), scale: 0) } else { try call.opaque(1) }
    var scale: Int?
    if let left = one.scale, let right = other.scale {
      scale = other.amount.isZero ? left : one.amount.isZero ? right : min(left, right)
    }
    return .opaque(Self(amount: operation(one.amount, other.amount), scale: scale))
  }

  private static func parse(_ call: Arguments) throws(EvaluationError) -> CELValue {
    let text = try call.string(0)
    if let amount = Quantity(text) {
      return .opaque(Self(amount: amount, scale: scale(of: text, amount.format)))
    }
    do {
      _ = try Quantity(decoding: text)
    } catch {
      throw .failed(error.message)
    }
    // Only the spaces around it are wrong.
    throw .failed(QuantityError.format.message)
  }

  static func scale(of text: String, _ format: Quantity.Format) -> Int? {
    let unsigned = text.drop { "+-0".contains($0) }
    let whole = unsigned.prefix(while: \.isNumber)
    let rest = unsigned.dropFirst(whole.count).drop { $0 == "." }
    let fraction = rest.prefix(while: \.isNumber).count
    let suffix = rest.dropFirst(fraction)
    let digits = max(whole.count, 1) + fraction
    let thousands =
      (Array("num kMGTPE").firstIndex(of: suffix.first == "K" ? "k" : suffix.first ?? " ") ?? 3) - 3
    if format == .binarySI { return fraction == 0 && digits + 3 * thousands <= 14 ? 0 : nil }
    let scale = (format == .decimalSI ? 3 * thousands : Int(suffix.dropFirst()) ?? 0) - fraction
    return digits <= 18 && scale >= -9 ? scale : nil
  }
}
