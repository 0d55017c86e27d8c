internal import KubeObject
internal import ValidationCore

/// Checks that the kinds of dynamic resource allocation share.
enum DeviceChecks {
  static let effects = ["NoExecute", "NoSchedule", "None"]

  static func name(_ item: JSONValue) -> String { item.string(at: "name") }
  static func text(_ item: JSONValue) -> String { item.string ?? "" }

  static func poolName(_ name: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    if name.isEmpty { return errors.required(path, "") }
    if name.utf8.count > 253 { return errors.tooLong(path, .string(name), 253) }
    for part in name.split(separator: "/", omittingEmptySubsequences: false) {
      Checks.subdomain(String(part), path, &errors)
    }
  }

  /// The name of an attribute or capacity: a C identifier, with or without a domain and a slash before it.
  static func attributeName(_ name: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    let parts = name.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
    // Upstream accepts any name with more than one slash.
    guard parts.count <= 2, let identifier = parts.last else { return }
    if parts.count == 2 {
      if parts[0].isEmpty {
        errors.invalid(path, "", "the domain must not be empty")
      } else {
        Checks.csiDriverName(parts[0], path, &errors)
      }
    }
    Checks.maxLength(identifier, 32, path, &errors)
    Checks.messages(NameRules.cIdentifier(identifier), of: identifier, path, &errors)
  }

  /// KEP-5055.
  static func taint(_ taint: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    Checks.qualifiedName(taint.string(at: "key"), path.child("key"), &errors)
    let value = taint.string(at: "value")
    Checks.messages(NameRules.labelValue(value), of: value, path.child("value"), &errors)
    Checks.requiredOneOf(taint.string(at: "effect"), effects, path.child("effect"), &errors)
  }

  static func toleration(_ toleration: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let (key, value) = (toleration.string(at: "key"), toleration.string(at: "value"))
    let (operation, effect) = (toleration.string(at: "operator"), toleration.string(at: "effect"))
    if !key.isEmpty { Checks.qualifiedName(key, path.child("key"), &errors) }
    Checks.requiredOneOf(operation, ["Equal", "Exists"], path.child("operator"), &errors)
    if operation == "Equal" {
      Checks.messages(NameRules.labelValue(value), of: value, path.child("value"), &errors)
    } else if operation == "Exists", !value.isEmpty {
      errors.invalid(path.child("value"), .string(value), "must be empty for operator `Exists`")
    }
    if !effect.isEmpty { Checks.oneOf(effect, effects, path.child("effect"), &errors) }
  }

  /// The conditions that a pod's binding waits for, and those that abort it (KEP-5007).
  static func bindingConditions(_ holder: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let (success, failure) = ("bindingConditions", "bindingFailureConditions")
    for (field, other) in [(success, failure), (failure, success)] {
      Checks.list(holder.array(at: field), limit: 4, key: text, path.child(field), &errors) {
        Checks.qualifiedName(text($0), $1, &$2)
      }
      if holder.isEmpty(at: field), !holder.isEmpty(at: other) {
        errors.invalid(path.child(field), holder.value(at: field), "\(field) are required to use \(other)")
      }
    }
    for (index, condition) in holder.array(at: failure).prefix(4).enumerated()
    where holder.array(at: success).contains(condition) {
      errors.invalid(
        path.child(failure).index(index), condition, "\(failure) must not overlap with \(success)")
    }
  }

  static func configuration(_ config: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    let path = path.child("opaque")
    guard let opaque = config.optionalValue(at: "opaque") else { return errors.required(path, "") }
    Checks.csiDriverName(opaque.string(at: "driver"), path.child("driver"), &errors)
    driverData(opaque.value(at: "parameters"), path.child("parameters"), &errors)
  }

  /// A JSON object that only its driver understands.
  static func driverData(_ data: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    if data.isNull { return errors.required(path, "") }
    Checks.maxLength(data.text, 10 * 1024, path, &errors)
    if data.object == nil { errors.invalid(path, "<value omitted>", "must be a valid JSON object") }
  }
}
