package import KubeObject
internal import KubeTypes

package struct ConfigurationFieldError: Error, Equatable, CustomStringConvertible {
  package let description: String

  package init(description: String) { self.description = description }
}

/// A value of a component's configuration and its path. Readers return nil for an absent value, and reject a wrong one.
package struct ConfigurationField {
  package typealias Failure = ConfigurationFieldError

  package let value: JSONValue
  package let path: String
  /// Errors then quote no value, since any of them may be a misplaced secret.
  private let hasSecrets: Bool

  package init(value: JSONValue, path: String = "", hasSecrets: Bool = false) {
    self.value = value
    self.path = path
    self.hasSecrets = hasSecrets
  }

  /// Reads a file in YAML or JSON. A repeated key or a second document is an error, because a setting would be lost.
  package init(file bytes: [UInt8], hasSecrets: Bool = false, limits: JSONLimits = .request) throws(Failure) {
    let value: JSONValue
    do {
      value = try YAML.parseStrictly(bytes, limits: limits)
    } catch {
      throw Failure(description: hasSecrets ? error.redacted : error.message)
    }
    guard value.isNull || value.object != nil else {
      throw Failure(description: "the file must be a mapping in YAML or JSON")
    }
    self.init(value: value, hasSecrets: hasSecrets)
  }

  package var isPresent: Bool { !value.isNull }

  package subscript(key: String) -> ConfigurationField {
    ConfigurationField(
      value: value[key] ?? .null, path: path.isEmpty ? key : "\(path).\(key)", hasSecrets: hasSecrets)
  }

  package func failure(_ problem: String) -> Failure {
    Failure(description: path.isEmpty ? problem : "\(path): \(problem)")
  }

  /// Requires a mapping with no other keys, so that a misspelt setting is not silently ignored.
  package func allow(_ keys: [String]) throws(Failure) {
    guard let object = try read("a mapping", \.object) else { return }
    guard let unknown = object.keys.first(where: { !keys.contains($0) }) else { return }
    let known = keys.isEmpty ? "it takes none" : "the known ones are " + keys.joined(separator: ", ")
    if hasSecrets, !YAML.isFieldName(unknown) { throw failure("has an unknown field; " + known) }
    throw self[unknown].failure("unknown field; " + known)
  }

  package func string() throws(Failure) -> String? { try read("a string", \.string) }

  package func bool() throws(Failure) -> Bool? { try read("true or false", \.bool) }

  package func number() throws(Failure) -> Double? { try read("a number", \.double) }

  package func integer(in range: ClosedRange<Int>) throws(Failure) -> Int? {
    try read("an integer from \(range.lowerBound) to \(range.upperBound)") {
      $0.int.flatMap { range.contains($0) ? $0 : nil }
    }
  }

  package func choice(_ choices: [String]) throws(Failure) -> String? {
    try read(choices.joined(separator: " or ")) { $0.string.flatMap { choices.contains($0) ? $0 : nil } }
  }

  package func duration() throws(Failure) -> Duration? {
    try read("a positive duration such as 15s") {
      $0.string.flatMap(GoDuration.parse).flatMap { $0 > 0 ? .nanoseconds($0) : nil }
    }
  }

  package func elements() throws(Failure) -> [ConfigurationField] {
    try (read("a list", \.array) ?? []).enumerated().map {
      ConfigurationField(value: $1, path: "\(path)[\($0)]", hasSecrets: hasSecrets)
    }
  }

  package func members() throws(Failure) -> [(key: String, field: ConfigurationField)] {
    try (read("a mapping", \.object)?.keys.sorted() ?? []).map { ($0, self[$0]) }
  }

  package func strings() throws(Failure) -> [String] {
    try elements().map { element throws(Failure) in try element.required(element.string()) }
  }

  package func required<Value>(_ value: Value?) throws(Failure) -> Value {
    guard let value else { throw failure("is required") }
    return value
  }

  private func read<Value>(_ expected: String, _ convert: (JSONValue) -> Value?) throws(Failure) -> Value? {
    guard isPresent else { return nil }
    guard let converted = convert(value) else {
      throw failure("must be \(expected)" + (hasSecrets ? "" : ", not \(value.text.prefix(80))"))
    }
    return converted
  }
}
