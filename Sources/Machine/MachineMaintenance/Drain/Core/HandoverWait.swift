internal import MachineMembership
internal import MemberHealth

/// Decides when a drain stops waiting for a master to stop its servers.
///
/// A master learns of its drain through its own member. While that is not ready or does not respond, the master
/// would never confirm, although it is the one master that the quorum can surely spare.
struct HandoverWait {
  /// It outlasts an election, a slow sync and a restart of the member.
  static let patience = Duration.seconds(15)

  private var failingSince: Duration?
  /// Nil while the master may still confirm.
  private(set) var warning: String?

  mutating func observe(_ probe: MemberProbe, at time: Duration) {
    let isFailing = probe.readiness?.isReady != true
    failingSince = isFailing ? failingSince ?? time : nil
    guard let failingSince, let problem = probe.health.problem,
      probe.readiness == .diskFull || time - failingSince >= Self.patience
    else { return }
    warning = "its servers have not stopped, because \(problem)"
  }
}
