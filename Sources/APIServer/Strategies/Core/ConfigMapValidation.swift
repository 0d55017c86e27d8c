internal import Bytes
internal import KubeObject
internal import ValidationCore

/// Keys, size and immutability of config maps, and what secrets share with them.
enum ConfigMapValidation {
  /// The most bytes that the values of one ConfigMap or Secret may hold together.
  static let maximumSize = 1024 * 1024

  static func check(_ object: JSONValue, _ errors: inout FieldErrors) {
    var size = 0
    let binary = object.object(at: "binaryData")
    for (key, value) in object.stringPairs(at: "data") {
      let path = FieldPath("data").key(key)
      Checks.messages(NameRules.configMapKey(key), of: key, path, &errors)
      if binary[key] != nil {
        errors.invalid(path, .string(key), "duplicate of key present in binaryData")
      }
      size += value.utf8.count
    }
    for (key, value) in object.stringPairs(at: "binaryData") {
      Checks.messages(NameRules.configMapKey(key), of: key, FieldPath("binaryData").key(key), &errors)
      size += Base64.decodedCount(value)
    }
    if size > maximumSize { errors.tooLong(FieldPath(""), .string(""), maximumSize) }
  }

  static func checkImmutable(
    _ new: JSONValue, _ old: JSONValue, _ parts: [String], _ errors: inout FieldErrors
  ) {
    guard old.bool(at: "immutable") else { return }
    let message = "field is immutable when `immutable` is set"
    if !new.bool(at: "immutable") { errors.forbidden(FieldPath("immutable"), message) }
    for part in parts where !JSONValue.areEquivalent(new[part], old[part]) {
      errors.forbidden(FieldPath(part), message)
    }
  }
}
