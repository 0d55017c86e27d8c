internal import KubeObject

/// Numbers as Go's decoder holds them: what is written with a fraction or an exponent is a float, and written
/// again in the one way that floats are.
enum CustomNumbers {
  /// The first that no float can hold; nil when all is well.
  static func normalizeAll(_ value: inout JSONValue) -> JSONNumber? {
    isNormalized(value) ? nil : normalize(&value)
  }

  private static func normalize(_ value: inout JSONValue) -> JSONNumber? {
    var fault: JSONNumber?
    switch value {
    case .number(let number):
      if let held = GoText.held(number) { value = .number(held) } else { fault = number }
    case .array(var items):
      value = .null
      for index in items.indices { fault = fault ?? normalize(&items[index]) }
      value = .array(items)
    case .object(var fields):
      value = .null
      for name in fields.keys {
        guard var field = fields[name] else { continue }
        fields[name] = .null
        fault = fault ?? normalize(&field)
        fields[name] = field
      }
      value = .object(fields)
    default: break
    }
    return fault
  }

  private static func isNormalized(_ value: JSONValue) -> Bool {
    switch value {
    case .number(let number): number.int64 != nil
    case .array(let items): items.allSatisfy(isNormalized)
    case .object(let fields): fields.allSatisfy { isNormalized($0.value) }
    default: true
    }
  }
}
