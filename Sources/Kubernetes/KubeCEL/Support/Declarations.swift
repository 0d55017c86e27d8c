internal import CEL
internal import KubeObject

/// Functions with one overload. Its identifier is the function's name, unless the cost estimate needs cel-go's.
extension Function {
  static func global(
    _ name: String, _ parameters: [CELType], _ result: CELType, cost: Overload.Cost? = nil,
    _ implementation: @escaping Overload.Implementation
  ) -> Function {
    Function(name, cost: cost, [Overload(name, parameters, result, implementation: implementation)])
  }

  static func member(
    _ name: String, id: String? = nil, _ parameters: [CELType], _ result: CELType, cost: Overload.Cost? = nil,
    _ implementation: @escaping Overload.Implementation
  ) -> Function {
    let overload = Overload(id ?? name, isMember: true, parameters, result, implementation: implementation)
    return Function(name, cost: cost, [overload])
  }
}

/// A value of a type that one of the libraries defines.
protocol LibraryValue: OpaqueValue {
  static var type: CELType { get }
}

extension LibraryValue {
  var typeName: String { Self.type.name }

  /// A member function without arguments.
  static func property(_ name: String, _ result: CELType, _ read: @escaping @Sendable (Self) -> CELValue)
    -> Function
  {
    .member(name, [type], result) { call throws(EvaluationError) in read(try call.opaque(0)) }
  }

  /// `isLessThan`, `isGreaterThan` and `compareTo`.
  static func comparisons<Key: Comparable & Sendable>(by key: @escaping @Sendable (Self) -> Key) -> [Function]
  {
    @Sendable func order(_ call: Arguments) throws(EvaluationError) -> Int64 {
      let (one, other) = (key(try call.opaque(0)), key(try call.opaque(1)))
      return one < other ? -1 : one == other ? 0 : 1
    }
    return [
      .member("isLessThan", [type, type], .bool) { call throws(EvaluationError) in .bool(try order(call) < 0)
      },
      .member("isGreaterThan", [type, type], .bool) { call throws(EvaluationError) in
        .bool(try order(call) > 0)
      },
      .member("compareTo", [type, type], .int) { call throws(EvaluationError) in .int(try order(call)) },
    ]
  }

  /// The other side of `==`, which must have the same type.
  func peer(_ other: CELValue) throws(EvaluationError) -> Self {
    guard let value = other.opaque(Self.self) else { throw .noSuchOverload }
    return value
  }
}

extension Arguments {
  func elements(_ index: Int) throws(EvaluationError) -> [CELValue] {
    let list = try list(index)
    try addWork(list.count)
    return try list.elements()
  }

  /// Functions call this before they write a result that may be much larger than their arguments.
  func addWork(bytes: Int) throws(EvaluationError) { try addWork(bytes / 4) }
}

extension CELValue {
  static func strings(_ texts: [String]) -> CELValue { .list(texts.map(CELValue.string)) }

  static func string(utf8 bytes: some Collection<UInt8>) -> CELValue {
    .string(String(decoding: bytes, as: UTF8.self))
  }
}
