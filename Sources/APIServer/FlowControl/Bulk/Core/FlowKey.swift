/// The unit among which CPU time is shared: a flow of API Priority and Fairness, or else a user.
package struct FlowKey: Hashable, Sendable {
  private let schema: String
  private let name: String
  /// Requests for single Leases have workers of their own, and do not pay for the rest of their flow.
  package var isLease = false

  package init(schema: String = "", name: String) {
    self.schema = schema
    self.name = name
  }
}
