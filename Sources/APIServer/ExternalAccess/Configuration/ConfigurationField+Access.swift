internal import ComponentConfig
internal import KubeAccess
internal import KubeObject

typealias Failure = ConfigurationFieldError

extension ConfigurationField {
  /// Parses a file of the group apiserver.config.k8s.io, whose versions all have the same fields.
  init(file bytes: [UInt8], kind: String, fields: [String]) throws(Failure) {
    try self.init(file: bytes)
    guard isPresent else { throw failure("the file is empty") }
    _ = try self["kind"].oneOf([kind])
    _ = try self["apiVersion"].oneOf(["v1", "v1beta1", "v1alpha1"].map { "apiserver.config.k8s.io/" + $0 })
    try allow(["apiVersion", "kind"] + fields)
  }

  /// An empty string counts as absent, as it does in Go.
  func text() throws(Failure) -> String? { try string().flatMap { $0.isEmpty ? nil : $0 } }

  func requiredText() throws(Failure) -> String { try required(text()) }

  func oneOf(_ choices: [String]) throws(Failure) -> String { try required(choice(choices)) }

  /// Reads a list of mappings, each of which has only `fields`.
  func mappings<Value>(
    _ fields: [String], limit: Int = .max, _ read: (ConfigurationField) throws(Failure) -> Value
  ) throws(Failure) -> [Value] {
    let elements = try elements()
    guard elements.count <= limit else {
      throw failure("has \(elements.count) items; at most \(limit) are allowed")
    }
    return try elements.map { element throws(Failure) in
      try element.allow(fields)
      return try read(element)
    }
  }

  /// Requires that no two elements of this list have the same text at the path `keys`.
  func requireDistinct(_ keys: String...) throws(Failure) {
    var seen: Set<ExactText> = []
    for element in try elements() {
      let field = keys.reduce(element) { $0[$1] }
      guard let text = try field.text(), !seen.insert(ExactText(text)).inserted else { continue }
      throw field.failure("\(goQuoted(text)) is a duplicate")
    }
  }

  func requireAbsent(with other: String) throws(Failure) {
    guard try text() == nil else { throw failure("must not be set together with \(other)") }
  }
}
