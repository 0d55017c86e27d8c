package import KubeObject

/// Checks that the kinds of this module share; each adds what is wrong to the errors, in upstream's words.
package enum Checks {
  package static let immutable = "field is immutable"
  package static let notNegative = "must be greater than or equal to 0"
  package static let port = "must be between 1 and 65535, inclusive"
  package static let protocols = ["SCTP", "TCP", "UDP"]

  package static func messages(
    _ messages: [String], of value: String, _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    for message in messages { errors.invalid(path, .string(value), message) }
  }

  package static func subdomain(_ value: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    messages(NameRules.dnsSubdomain(value), of: value, path, &errors)
  }

  package static func dnsLabel(_ value: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    messages(NameRules.dnsLabel(value), of: value, path, &errors)
  }

  package static func qualifiedName(_ value: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    messages(NameRules.qualifiedName(value), of: value, path, &errors)
  }

  package static func labels(
    _ labels: [(key: String, value: String)], _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    for (key, value) in labels {
      qualifiedName(key, path, &errors)
      messages(NameRules.labelValue(value), of: value, path, &errors)
    }
  }

  /// A value that is not below zero.
  package static func notNegative(_ value: Int64, _ path: FieldPath, _ errors: inout FieldErrors) {
    if value < 0 { errors.invalid(path, .integer(value), notNegative) }
  }

  package static func portNumber(_ value: Int64, _ path: FieldPath, _ errors: inout FieldErrors) {
    if !(1...65535).contains(value) { errors.invalid(path, .integer(value), port) }
  }

  /// A port by number, or by the name a container gives it.
  package static func portOrName(_ value: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    if let name = value.string {
      messages(NameRules.portName(name), of: name, path, &errors)
    } else {
      portNumber(value.int64 ?? 0, path, &errors)
    }
  }

  package static func oneOf(
    _ value: String, _ allowed: [String], _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    if !allowed.contains(value) { errors.notSupported(path, .string(value), allowed) }
  }

  /// Required, and one of a few.
  package static func requiredOneOf(
    _ value: String, _ allowed: [String], _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    if value.isEmpty { errors.required(path, "") } else { oneOf(value, allowed, path, &errors) }
  }

  /// A string that must not be empty, and then must pass `check`.
  package static func required(
    _ value: String, _ path: FieldPath, _ errors: inout FieldErrors,
    _ check: (String, FieldPath, inout FieldErrors) -> Void
  ) {
    if value.isEmpty { errors.required(path, "") } else { check(value, path, &errors) }
  }

  package static func maxLength(_ value: String, _ bytes: Int, _ path: FieldPath, _ errors: inout FieldErrors)
  {
    if value.utf8.count > bytes { errors.tooLong(path, .string(value), bytes) }
  }

  /// Checks each item of a list, unless there are more than `limit`. Items with the same `key` are duplicates.
  package static func list(
    _ items: [JSONValue], limit: Int = .max, key: ((JSONValue) -> String)? = nil, _ path: FieldPath,
    _ errors: inout FieldErrors, _ check: (JSONValue, FieldPath, inout FieldErrors) -> Void
  ) {
    if items.count > limit { return errors.tooMany(path, items.count, limit) }
    var seen: Set<ExactText> = []
    for (index, item) in items.enumerated() {
      check(item, path.index(index), &errors)
      if let key = key?(item), !seen.insert(ExactText(key)).inserted {
        errors.duplicate(path.index(index), .string(key))
      }
    }
  }

  /// A part of an object that an update may not change.
  package static func unchanged(
    _ new: JSONValue?, _ old: JSONValue?, _ path: @autoclosure () -> FieldPath, _ errors: inout FieldErrors,
    _ why: String = immutable
  ) {
    if !JSONValue.areEquivalent(new, old) { errors.invalid(path(), new ?? .null, why) }
  }

  package static func labelSelector(_ selector: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    labels(selector.stringPairs(at: "matchLabels"), path.child("matchLabels"), &errors)
    for (index, expression) in selector.array(at: "matchExpressions").enumerated() {
      labelRequirement(expression, path.child("matchExpressions").index(index), &errors)
    }
  }

  /// Checks that a selector's requirement has values exactly if its operator takes them. Returns whether the operator
  /// is known.
  @discardableResult
  package static func requirementValues(
    _ expression: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors
  ) -> Bool {
    let values = expression.strings(at: "values")
    switch expression.string(at: "operator") {
    case "In", "NotIn":
      if values.isEmpty {
        errors.required(path.child("values"), "must be specified when `operator` is 'In' or 'NotIn'")
      }
    case "Exists", "DoesNotExist":
      if !values.isEmpty {
        errors.forbidden(
          path.child("values"), "may not be specified when `operator` is 'Exists' or 'DoesNotExist'")
      }
    default: return false
    }
    return true
  }

  package static func labelRequirement(
    _ expression: JSONValue, allowsUnknownOperator: Bool = false, _ path: FieldPath,
    _ errors: inout FieldErrors
  ) {
    if !requirementValues(expression, path, &errors), !allowsUnknownOperator {
      errors.invalid(
        path.child("operator"), .string(expression.string(at: "operator")), "not a valid selector operator")
    }
    qualifiedName(expression.string(at: "key"), path.child("key"), &errors)
    for (index, value) in expression.strings(at: "values").enumerated() {
      messages(NameRules.labelValue(value), of: value, path.child("values").index(index), &errors)
    }
  }

  /// A quantity that is not below zero.
  package static func notNegative(quantity: Quantity, _ path: FieldPath, _ errors: inout FieldErrors) {
    if quantity.sign < 0 { errors.invalid(path, .string(quantity.canonical), notNegative) }
  }

  /// The name of a CSI driver: a DNS name of at most 63 characters, capitals allowed.
  package static func csiDriverName(_ name: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    if name.isEmpty { errors.required(path, "") }
    if name.utf8.count > 63 { errors.tooLong(path, .string(name), 63) }
    messages(NameRules.dnsSubdomain(name.lowercased()), of: name, path, &errors)
  }

  /// A webhook's location: either a URL or a service.
  package static func webhookClientConfig(_ config: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors)
  {
    let url = config.optionalString(at: "url")
    let service = config.optionalValue(at: "service")
    if (url == nil) == (service == nil) {
      errors.required(path, "exactly one of url or service is required")
      return
    }
    if let url { webhookURL(url, path.child("url"), &errors) }
    if let service { webhookService(service, path.child("service"), &errors) }
  }

  private static func webhookURL(_ url: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    /// Removes the first `mark` and what follows it from `text`, and returns what follows.
    func cut(_ text: inout Substring, at mark: Character) -> Substring? {
      guard let index = text.firstIndex(of: mark) else { return nil }
      defer { text = text[..<index] }
      return text[index...].dropFirst()
    }
    let form = "; desired format: https://host[/path]"
    var scheme = url[...]
    let fragment = cut(&scheme, at: "#") ?? ""
    let query = cut(&scheme, at: "?") ?? ""
    let rest = cut(&scheme, at: ":")
    if rest == nil { scheme = "" }
    var user = rest?.hasPrefix("//") == true ? rest?.dropFirst(2).prefix { $0 != "/" } ?? "" : ""
    let afterUser = cut(&user, at: "@")
    if scheme != "https" {
      errors.invalid(path, .string(String(scheme)), "'https' is the only allowed URL scheme" + form)
    }
    if (afterUser ?? user).isEmpty { errors.invalid(path, "", "host must be specified" + form) }
    if afterUser != nil {
      errors.invalid(
        path, .string(String(user.prefix { $0 != ":" })), "user information is not permitted in the URL")
    }
    for (part, name) in [(fragment, "fragments"), (query, "query parameters")] where !part.isEmpty {
      errors.invalid(path, .string(String(part)), "\(name) are not permitted in the URL")
    }
  }

  private static func webhookService(_ service: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    for field in ["name", "namespace"] where service.string(at: field).isEmpty {
      errors.required(path.child(field), "")
    }
    if let port = service.optionalInt64(at: "port"), !(1...65535).contains(port) {
      errors.invalid(path.child("port"), .integer(port), "port is not valid: \(Self.port)")
    }
    let text = service.string(at: "path")
    if text.isEmpty || text == "/" { return }
    if !text.hasPrefix("/") { errors.invalid(path.child("path"), .string(text), "must start with a '/'") }
    let segments = text.dropFirst().dropLast(text.hasSuffix("/") ? 1 : 0)
    for (index, segment) in segments.split(separator: "/", omittingEmptySubsequences: false).enumerated() {
      let problems =
        segment.isEmpty
        ? [" may not be empty"] : NameRules.dnsSubdomain(String(segment)).map { ": " + $0 }
      for problem in problems {
        errors.invalid(path.child("path"), .string(text), "segment[\(index)]" + problem)
      }
    }
  }
}
