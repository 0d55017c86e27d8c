/// The arguments of a call, with the receiver first. Up to two need no allocation.
package struct Arguments: Sendable, RandomAccessCollection {
  package let endIndex: Int
  private let one: CELValue
  private let two: CELValue
  private let rest: [CELValue]

  package init(_ values: [CELValue]) {
    endIndex = values.count
    one = values.first ?? .null
    two = values.count > 1 ? values[1] : .null
    rest = Array(values.dropFirst(2))
  }

  init(_ one: consuming CELValue, _ two: consuming CELValue, count: Int) {
    (self.one, self.two, rest, endIndex) = (one, two, [], count)
  }

  package var startIndex: Int { 0 }

  package subscript(index: Int) -> CELValue { index == 0 ? one : index == 1 ? two : rest[index - 2] }

  /// These fail with "no such overload" if the argument has another type.
  package func bool(_ index: Int) throws(EvaluationError) -> Bool { try Self.require(self[index].bool) }
  package func int(_ index: Int) throws(EvaluationError) -> Int64 { try Self.require(self[index].int) }
  package func string(_ index: Int) throws(EvaluationError) -> String { try Self.require(self[index].string) }
  package func list(_ index: Int) throws(EvaluationError) -> CELList { try Self.require(self[index].list) }
  package func map(at index: Int) throws(EvaluationError) -> CELMap { try Self.require(self[index].map) }

  package func opaque<Value: OpaqueValue>(_ index: Int, as _: Value.Type = Value.self) throws(EvaluationError)
    -> Value
  {
    try Self.require(self[index].opaque(Value.self))
  }

  private static func require<Value>(_ value: Value?) throws(EvaluationError) -> Value {
    guard let value else { throw .noSuchOverload }
    return value
  }
}
