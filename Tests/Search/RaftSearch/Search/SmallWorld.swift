import Raft

/// The bounds of one search. It is complete: it makes every run within them.
package struct SmallWorld: Sendable {
  enum Schedule {
    /// At each step anything may happen. Any packet may arrive next or never, and so may any worker's next job.
    case free
    /// Workers finish their jobs at once, and packets arrive in the order in which they were sent, except for the
    /// deviations in the budget. All else happens when the cluster is at rest, which includes the arrival of a delayed
    /// packet and the job of a slow worker. This reaches much longer runs.
    case ordered
  }

  /// Where all runs begin. The way there costs none of the budget.
  enum Start {
    case emptyDisks
    /// Member a has won term 1, and committed its first entry.
    case leader
    /// Then a was cut off and has appended two commands, while b has won term 2. The network has just healed.
    case twoLeaders
  }

  package let name: String
  var voters = 3
  var learners = 0
  var start = Start.leader
  var schedule = Schedule.ordered
  /// No member enters a later term. A log has at most one entry for each term and proposal, and two for each change.
  var terms: Term
  var budget: Budget
  /// The limits that `deepened` raises.
  var deepBudget: Budget
  var changes: [MembershipChange] = []
  /// Whether an append has one command at most, and entries leave the cache as soon as they may.
  var hasSmallBuffers = false
  /// Whether a follower ignores candidates until it has given up its leader, and campaigns are staggered.
  var protectsLeader = false
  package var coverage: Set<CoveragePoint>

  /// The form for `make test-deep`.
  package var deepened: SmallWorld {
    var world = self
    world.budget = budget.raised(to: deepBudget)
    return world
  }

  package var bounds: String {
    let size = "voters \(voters)" + (learners > 0 ? ", learners \(learners)" : "")
    return "\(schedule) from \(start), \(size), terms \(terms), \(budget)"
  }

  var members: [MemberID] { (0..<voters + learners).map(MemberID.init(offset:)) }
  var membership: Membership {
    Membership(voters: members.prefix(voters), learners: members.suffix(learners))
  }

  func node(_ id: MemberID, at now: MonotonicTime) -> Node {
    var configuration = RaftConfiguration(id: id, maxBatchDelay: 1_000_000, seed: id.rawValue)
    if !protectsLeader { configuration.suspicionStagger = 0 }
    if hasSmallBuffers {
      (configuration.maxMessageBytes, configuration.maxCachedBytes) = (1, 0)
      (configuration.maxInflightMessages, configuration.maxBatchDelay) = (2, 0)
    }
    return Node(
      configuration: configuration, initial: membership, cachedAtStart: hasSmallBuffers ? 0 : .max, at: now)
  }

  /// The events that can happen to this member without a cause inside the cluster, and what each costs.
  func choices(at node: Node) -> [(event: Event, cost: Budget.Kind)] {
    var choices: [(event: Event, cost: Budget.Kind)] = [(.checkpoint, .checkpoints)]
    choices += (0...node.recordsInProgress).map { (.restart(records: $0), .crashes) }
    let peers = members.filter { $0 != node.id }
    choices += peers.map { (.input(.connectionClosed($0)), .connections) }
    choices += peers.map { (.input(.connectionOpened($0)), .connections) }
    let status = node.raft.status
    if status.leader != nil { choices.append((.read, .reads)) }
    if status.role == .leader {
      choices += [(.proposals(1), .proposals), (.timer(.heartbeat), .heartbeats)]
      choices += [RaftTimer.checkQuorum, .stall, .transfer].map { (.timer($0), .resignations) }
      choices += peers.map { (.input(.transferLeadership(to: $0)), .transfers) }
      choices += changes.map { (.input(.changeMembership($0, id: 0)), .changes) }
    } else {
      choices += [(.timer(.election), .timeouts), (.timer(.readRetry), .heartbeats)]
    }
    return choices.filter { budget.allows($0.cost) }
  }
}
