import KubeObject
import KubeTypes

package struct SchedulerConfigurationError: Error, Equatable, CustomStringConvertible {
  package let description: String
}

/// A value of the configuration file and its path. Readers return nil for an absent value, and reject a wrong one.
struct ConfigurationField {
  typealias Failure = SchedulerConfigurationError

  let value: JSONValue
  var path = ""

  var isPresent: Bool { !value.isNull }

  subscript(key: String) -> ConfigurationField {
    ConfigurationField(value: value[key] ?? .null, path: path.isEmpty ? key : "\(path).\(key)")
  }

  func failure(_ problem: String) -> Failure {
    Failure(description: path.isEmpty ? problem : "\(path): \(problem)")
  }

  /// Requires a mapping with no other keys, so that a misspelt setting is not silently ignored.
  func allow(_ keys: [String]) throws(Failure) {
    guard let object = try read("a mapping", \.object) else { return }
    if let unknown = object.keys.first(where: { !keys.contains($0) }) {
      throw self[unknown].failure("unknown field; the known ones are \(keys.joined(separator: ", "))")
    }
  }

  func string() throws(Failure) -> String? { try read("a string", \.string) }

  func bool() throws(Failure) -> Bool? { try read("true or false", \.bool) }

  func number() throws(Failure) -> Double? { try read("a number", \.double) }

  func integer(in range: ClosedRange<Int>) throws(Failure) -> Int? {
    try read("an integer from \(range.lowerBound) to \(range.upperBound)") {
      $0.int.flatMap { range.contains($0) ? $0 : nil }
    }
  }

  func choice(_ choices: [String]) throws(Failure) -> String? {
    try read(choices.joined(separator: " or ")) { $0.string.flatMap { choices.contains($0) ? $0 : nil } }
  }

  func duration() throws(Failure) -> Duration? {
    try read("a positive duration such as 15s") {
      $0.string.flatMap(GoDuration.parse).flatMap { $0 > 0 ? .nanoseconds($0) : nil }
    }
  }

  func elements() throws(Failure) -> [ConfigurationField] {
    try (read("a list", \.array) ?? []).enumerated().map {
      ConfigurationField(value: $1, path: "\(path)[\($0)]")
    }
  }

  func strings() throws(Failure) -> [String] {
    try elements().map { element throws(Failure) in try element.required(element.string()) }
  }

  func required<Value>(_ value: Value?) throws(Failure) -> Value {
    guard let value else { throw failure("is required") }
    return value
  }

  private func read<Value>(_ expected: String, _ convert: (JSONValue) -> Value?) throws(Failure) -> Value? {
    guard isPresent else { return nil }
    guard let converted = convert(value) else {
      throw failure("must be \(expected), not \(value.text.prefix(80))")
    }
    return converted
  }
}
