internal import MachineMembership

/// What `tern upgrade` has found out about one machine.
struct UpgradeFacts: Sendable, Equatable {
  var name: String
  /// Nil on a node.
  var master: MasterHealth?
  /// It is empty for a master without a Node.
  var report = UpgradeAnnotations()
  var isReady = false
  /// The `renewTime` of the node's Lease. It is only compared with itself, so no clocks need to agree.
  var leaseRenewal: String?

  /// Nil if all of its roles work.
  var healthProblem: String? { master?.problem ?? (isReady ? nil : "its Node is not ready") }
}
