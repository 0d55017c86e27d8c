/// What `tern upgrade` has found out about one machine.
struct UpgradeFacts: Sendable, Equatable {
  struct Master: Sendable, Equatable {
    var isLeader = false
    /// Nil if its member is a voter, has served a linearizable read, and so has a quorum and has caught up.
    var memberProblem: String?
    /// Nil if its API server is ready.
    var apiServerProblem: String?

    var problem: String? {
      memberProblem.map { "its member is not in sync: \($0)" }
        ?? apiServerProblem.map { "its API server is not ready: \($0)" }
    }
  }

  var name: String
  /// Nil on a node.
  var master: Master?
  /// It is empty for a master without a Node.
  var report = UpgradeAnnotations()
  var isReady = false
  /// The `renewTime` of the node's Lease. It is only compared with itself, so no clocks need to agree.
  var leaseRenewal: String?

  /// Nil if all of its roles work.
  var healthProblem: String? { master?.problem ?? (isReady ? nil : "its Node is not ready") }
}
