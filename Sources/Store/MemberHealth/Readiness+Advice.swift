extension Readiness {
  /// Whether the member's own disk or applier is the cause. The other causes often pass with an election or a start.
  package var isLocalFault: Bool { self == .diskFull || self == .logStalled || self == .applierStalled }

  /// What an operator can do about it, in whole sentences. Empty for a member that is ready.
  package var advice: String {
    switch self {
    case .ready: ""
    case .starting: "Let it catch up. If it does not, its log says what it waits for."
    case .noLeader: "Check its peer links in both directions, its peer certificate and its clock."
    case .noQuorum: "Repair or start the other voters, too few of which store new entries."
    case .lagging: "Let it catch up. If it does not, check its link to the leader, its disk and its load."
    case .diskFull: "Free some space on the disk of its data directory. It then goes on by itself."
    case .logStalled: "Check the disk of its data directory, which does not complete writes."
    case .applierStalled: "Check its log and its disk, and restart it if it does not go on."
    case .notAMember: "Stop it, or add it to the cluster and start it with an empty data directory."
    case .unknown: "It runs a later release, whose `tern status` names the cause."
    }
  }

  /// The cause and the advice, as in `not ready: disk full. Free some space…`. Nil for a member that is ready.
  package var explanation: String? { isReady ? nil : "not ready: \(summary). \(advice)" }
}
