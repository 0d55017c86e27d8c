internal import KubeObject

/// Numbers as Go's decoder holds them: what is written with a fraction or an exponent is a float, and written
/// again in the one way that floats are.
enum CustomNumbers {
  /// The first that no float can hold; nil when all is well.
  static func settleAll(_ value: inout JSONValue) -> JSONNumber? {
    isSettled(value) ? nil : settle(&value)
  }

  private static func settle(_ value: inout JSONValue) -> JSONNumber? {
    var fault: JSONNumber?
    switch value {
    case .number(let number):
      if let held = GoText.held(number) { value = .number(held) } else { fault = number }
    case .array(var items):
      value = .null
      for index in items.indices { fault = fault ?? settle(&items[index]) }
      value = .array(items)
    case .object(var members):
      value = .null
      for name in members.keys {
        guard var member = members[name] else { continue }
        members[name] = .null
        fault = fault ?? settle(&member)
        members[name] = member
      }
      value = .object(members)
    default: break
    }
    return fault
  }

  private static func isSettled(_ value: JSONValue) -> Bool {
    switch value {
    case .number(let number): number.int64 != nil
    case .array(let items): items.allSatisfy(isSettled)
    case .object(let members): members.allSatisfy { isSettled($0.value) }
    default: true
    }
  }
}
