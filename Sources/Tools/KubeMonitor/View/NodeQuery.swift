/// Selects a page of nodes. Any arguments are accepted, and brought within the limits.
package struct NodeQuery: Hashable, Sendable {
  package static let maxLimit = 200

  /// A part of the name, in lower case as all node names are.
  package let filter: String
  package let offset: Int
  package let limit: Int

  package init(filter: String = "", offset: Int = 0, limit: Int = 48) {
    self.filter = filter.cut(to: TextLimit.name).lowercased()
    self.offset = max(offset, 0)
    self.limit = min(max(limit, 0), Self.maxLimit)
  }
}
