internal import KubeObject

/// Reads of objects as a Go struct has them: what is missing, null or of another type is the zero value.
extension JSONValue {
  func part(_ path: String...) -> JSONValue? { walk(path) }
  func has(_ path: String...) -> Bool { walk(path) != nil }
  func text(_ path: String...) -> String { walk(path)?.string ?? "" }
  func texts(_ path: String...) -> [String] { (walk(path)?.array ?? []).compactMap(\.string) }
  func items(_ path: String...) -> [JSONValue] { walk(path)?.array ?? [] }
  func members(_ path: String...) -> JSONObject { walk(path)?.object ?? JSONObject() }

  private func walk(_ path: [String]) -> JSONValue? {
    var value = self
    for name in path {
      guard let next = value[name] else { return nil }
      value = next
    }
    return value.isNull ? nil : value
  }

  /// Whether two parts mean the same: none, null and an empty list or object do.
  static func same(_ one: JSONValue?, _ other: JSONValue?) -> Bool {
    let (one, other) = (one.flatMap(\.unlessEmpty), other.flatMap(\.unlessEmpty))
    return one == other
  }

  private var unlessEmpty: JSONValue? {
    switch self {
    case .null: nil
    case .array(let items): items.isEmpty ? nil : self
    case .object(let members): members.isEmpty ? nil : self
    default: self
    }
  }

  /// Whether two lists of amounts say the same, however each is written.
  static func sameAmounts(_ one: JSONObject, _ other: JSONObject) -> Bool {
    guard one.count == other.count else { return false }
    return one.allSatisfy { name, amount in
      guard let there = other[name] else { return false }
      if there == amount { return true }
      guard let mine = amount.string.flatMap({ Quantity($0) }),
        let others = there.string.flatMap({ Quantity($0) })
      else { return false }
      return mine == others
    }
  }
}
