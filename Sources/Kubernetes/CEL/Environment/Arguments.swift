package import Regex

/// The arguments of a call, with the receiver first. Up to two need no allocation.
package struct Arguments: RandomAccessCollection {
  package let endIndex: Int
  private let one: CELValue
  private let two: CELValue
  private let rest: [CELValue]
  let work: Work

  init(_ values: [CELValue], work: Work) {
    self.work = work
    endIndex = values.count
    one = values.first ?? .null
    two = values.count > 1 ? values[1] : .null
    rest = Array(values.dropFirst(2))
  }

  init(_ one: consuming CELValue, _ two: consuming CELValue, count: Int, work: Work) {
    (self.one, self.two, rest, endIndex, self.work) = (one, two, [], count, work)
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

  /// Counts work that the call's cost leaves out. One pass over each string argument has been counted already.
  package func addWork(_ steps: Int) throws(EvaluationError) { try work.add(steps) }

  /// Compiles an argument that is not constant, with its work counted.
  package func pattern(_ index: Int, errorPrefix: String = "") throws(EvaluationError) -> RegularExpression {
    try work.pattern(string(index), errorPrefix: errorPrefix)
  }

  /// The first argument, with the work of searching it counted. The call's cost is only charged afterwards, and
  /// ignores that `a{1000}` is a long pattern.
  package func text(toSearchFor pattern: RegularExpression) throws(EvaluationError) -> String {
    let text = try string(0)
    try work.add(pattern.searchWork(bytes: text.utf8.count))
    return text
  }

  /// What `==` returns, with its work counted.
  package func equal(_ one: CELValue, _ other: CELValue) throws(EvaluationError) -> Bool {
    try one.equals(other, work)
  }

  private static func require<Value>(_ value: Value?) throws(EvaluationError) -> Value {
    guard let value else { throw .noSuchOverload }
    return value
  }
}
