package import KubeObject

/// A value at run time. It is cheap to copy: lists and maps may be views of JSON, which is read on demand.
package enum CELValue: Sendable {
  case null
  case bool(Bool)
  case int(Int64)
  case uint(UInt64)
  case double(Double)
  case string(String)
  case bytes([UInt8])
  case timestamp(Timestamp)
  /// In nanoseconds.
  case duration(Int64)
  case list(CELList)
  /// A map, an object of a schema, or an object that an expression constructed (see `CELMap.typeName`).
  case map(CELMap)
  /// A type, by its name.
  case type(String)
  indirect case optional(CELValue?)
  indirect case opaque(any OpaqueValue)

  package static func list(_ elements: [CELValue]) -> CELValue { .list(CELList(elements)) }

  package var bool: Bool? { if case .bool(let value) = self { value } else { nil } }
  package var int: Int64? { if case .int(let value) = self { value } else { nil } }
  package var string: String? { if case .string(let value) = self { value } else { nil } }
  package var list: CELList? { if case .list(let value) = self { value } else { nil } }
  package var map: CELMap? { if case .map(let value) = self { value } else { nil } }
  package var isNull: Bool { if case .null = self { true } else { false } }

  package func opaque<Value: OpaqueValue>(_: Value.Type = Value.self) -> Value? {
    if case .opaque(let value) = self { value as? Value } else { nil }
  }

  /// The name of the value's type, as `type(x)` returns it.
  package var typeName: String {
    switch self {
    case .null: CELType.null.name
    case .bool: "bool"
    case .int: "int"
    case .uint: "uint"
    case .double: "double"
    case .string: "string"
    case .bytes: "bytes"
    case .timestamp: CELType.timestamp.name
    case .duration: CELType.duration.name
    case .list: "list"
    case .map(let map): map.typeName ?? "map"
    case .type: "type"
    case .optional: CELType.optionalName
    case .opaque(let value): value.typeName
    }
  }

  /// What `size()` returns, or nil if the value has no size. A string's is its number of code points.
  package var size: Int? {
    switch self {
    case .string(var text): text.withUTF8(Self.codePointCount)
    case .bytes(let bytes): bytes.count
    case .list(let list): list.count
    case .map(let map): map.typeName == nil ? map.count : nil
    default: nil
    }
  }

  /// The size that runtime costs are computed from: 1 for a value without a size.
  package var costSize: UInt64 {
    if case .optional(let value?) = self { return value.costSize }
    return UInt64(size ?? 1)
  }

  /// How many levels of values that an expression built are in this one. JSON has a limit of its own.
  var depth: Int {
    switch self {
    case .list(let list): list.depth
    case .map(let map): map.depth
    case .optional(let value?): value.depth + 1
    default: 0
    }
  }

  /// Releasing a value recurses through its levels, so their number has a limit.
  func withinDepthLimit() throws(EvaluationError) -> CELValue {
    guard depth <= Limits.valueDepth else {
      throw .failed("a value is nested more than \(Limits.valueDepth) levels deep")
    }
    return self
  }

  /// The runtime cost of `==` or `<`, which follows the smaller operand.
  func comparisonCost(_ other: CELValue) -> UInt64 {
    let bound = min(sizeBound, other.sizeBound)
    if bound <= 10 { return bound == 0 ? 0 : 1 }
    // A code point has at most four bytes, so the size of a much longer string does not matter.
    let sizes = (sizeBound / 4 > bound ? .max : costSize, other.sizeBound / 4 > bound ? .max : other.costSize)
    return Overload.traversalCost(min(sizes.0, sizes.1))
  }

  /// At least `costSize`, without reading a string.
  private var sizeBound: UInt64 {
    switch self {
    case .string(let text): UInt64(text.utf8.count)
    case .optional(let value?): value.sizeBound
    default: costSize
    }
  }

  private static func codePointCount(_ bytes: UnsafeBufferPointer<UInt8>) -> Int {
    var (count, index) = (0, 0)
    while index < bytes.count {
      if bytes[index] & 0xC0 != 0x80 { count &+= 1 }
      index &+= 1
    }
    return count
  }
}

/// A value of a type that a library defines.
package protocol OpaqueValue: Sendable {
  /// The name of its `CELType.opaque` or `CELType.object`.
  var typeName: String { get }
  /// About how many bytes a function or `==` may have to read. By default, none.
  var byteCount: Int { get }
  /// What `==` returns. By default, nothing is equal to the value.
  func equals(_ other: CELValue) throws(EvaluationError) -> Bool
  /// The field for `value.name` and `has(value.name)`, or nil if it is absent. By default there are no fields.
  func field(_ name: String) throws(EvaluationError) -> CELValue?
}

extension OpaqueValue {
  package var byteCount: Int { 0 }

  package func equals(_ other: CELValue) throws(EvaluationError) -> Bool { false }

  package func field(_ name: String) throws(EvaluationError) -> CELValue? { throw .noSuchKey(.string(name)) }
}
