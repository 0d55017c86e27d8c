internal import KubeObject

/// A map from resource names to quantities.
enum ResourceList {
  /// Whether two lists have the same quantities, however each is written.
  static func areEqual(_ one: JSONObject, _ other: JSONObject) -> Bool {
    guard one.count == other.count else { return false }
    return one.allSatisfy { name, quantity in
      guard let there = other[name] else { return false }
      if there == quantity { return true }
      guard let mine = quantity.string.flatMap({ Quantity($0) }),
        let others = there.string.flatMap({ Quantity($0) })
      else { return false }
      return mine == others
    }
  }
}
