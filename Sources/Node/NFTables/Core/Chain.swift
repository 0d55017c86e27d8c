/// A chain of a table. It is never changed: whatever needs other rules is given another chain.
package struct Chain: Equatable, Sendable {
  package var name: String
  /// The type, hook and priority of a base chain, in the syntax of nft.
  package var hook: String?
  package var rules: [String]

  package init(name: String, hook: String? = nil, rules: [String]) {
    self.name = name
    self.hook = hook
    self.rules = rules
  }
}
