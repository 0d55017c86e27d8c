package import MachineState
package import MemberHealth

/// What the member and the API server at a master's address have said.
package struct MemberProbe: Sendable {
  package struct Content: Sendable {
    package var settings: ClusterSettings
    package var revision: Int64
  }

  struct Status: Sendable {
    var id: UInt64
    /// 0 if it knows none.
    var leader: UInt64 = 0
    var isLearner = false
    var readiness = Readiness.ready
    var errors: [String] = []
    /// The members that it is connected to, if it has told them.
    var peers: [UInt64]?
    /// The voters that it knows not to be ready.
    var unreadyPeers: [UInt64] = []
    var term: UInt64 = 0
    var appliedIndex: UInt64 = 0

    var leads: Bool { leader != 0 && leader == id }
  }

  package enum State: Sendable {
    case silent
    /// The machine is up, and its member does not run.
    case stopped
    /// It runs, and does not serve this machine, as with an expired certificate.
    case refusing(String)
    /// It runs without the cluster's data.
    case empty
    case serving(Content)
  }

  package var master: ClusterSettings.Master
  package var state: State
  var status: Status?
  /// Its member list, if it was asked.
  var members: [MembershipView.Member] = []
  /// Whether it has served the settings, and after them `members`, by linearizable reads.
  package var hasQuorum = false
  var apiServerProblem: String?

  package init(_ master: ClusterSettings.Master, _ state: State) {
    self.master = master
    self.state = state
  }

  /// A member that says that it is ready must also have served a linearizable read, because earlier releases report
  /// only a missing leader.
  package var health: MasterHealth {
    let problem: String? =
      if let readiness, !readiness.isReady {
        readiness.summary
      } else if case .refusing(let reason) = state {
        reason
      } else if let status {
        status.isLearner
          ? "it is still a learner" : hasQuorum ? status.errors.first : "it serves no linearizable read"
      } else {
        isStopped ? "it does not run" : "it does not respond"
      }
    return MasterHealth(
      isLeader: status?.leads == true, memberProblem: problem,
      apiServerProblem: apiServerProblem)
  }

  /// A trial restore has the cluster's CA and may have a master's name, but it has another `recovery`.
  func mayBelong(to settings: ClusterSettings) -> Bool {
    isEmpty || content?.settings.recovery == settings.recovery
  }

  /// How far its member list can be trusted. The terms of two recoveries cannot be compared, so the later recovery
  /// comes first. The revision decides among those that have given no status.
  var listRank: (recovery: Int, rank: MemberListRank, revision: Int64) {
    let status = status ?? Status(id: 0)
    let rank = MemberListRank(
      status.readiness, knowsLeader: status.leader != 0,
      leads: status.leads,
      term: status.term, appliedIndex: status.appliedIndex)
    return (content?.settings.recovery ?? -1, rank, content?.revision ?? 0)
  }

  /// Nil if it has given no status.
  package var readiness: Readiness? { status?.readiness }
  package var content: Content? { if case .serving(let content) = state { content } else { nil } }
  package var responds: Bool { status != nil || content != nil || isEmpty }
  package var isSilent: Bool { if case .silent = state { true } else { false } }
  package var isStopped: Bool { if case .stopped = state { true } else { false } }
  package var isEmpty: Bool { if case .empty = state { true } else { false } }
}
