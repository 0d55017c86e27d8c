internal import KubeObject
internal import MachineMembership
internal import MachineState

/// Decides the next step by which a master becomes a voter of the store.
///
/// A master joins as a learner, which counts for no quorum, so a machine that fails while it joins costs the cluster
/// nothing (Ongaro's dissertation, §4.2.1). No coordinator remembers a join. A step depends only on the observed
/// members and settings, and on the ID that this machine has recorded. So a join continues after an interruption,
/// and several machines can join at once: each completes what another has left undone.
///
/// For example, d joins a, b and c, of which c has died:
///
///     observed                          step
///     c down for 3 s                    wait: two of four voters would be no quorum, and c may return
///     c down for 15 s                   remove c
///     the settings still list c         forget c
///     a, b                              addLearner
///     a learner without a name, at d    take its ID; the service can start now
///     d is a learner                    promote, which the store refuses until d has caught up
///     d is a voter                      enter d into the settings
///     the settings list d               done
///
/// A master that replaces a running arbiter joins first, and retires the arbiter last. So the store goes from three
/// voters over four to three, and tolerates a failure throughout.
///
/// Invariants, which `nextStep` asserts:
/// - A voter is removed only when it has been down for `timeUntilDead`. Only an arbiter is retired while it is up.
/// - A machine that has a member adds, takes and removes none.
/// - The join is done only when this machine is a voter and in the settings.
struct MemberAdmission: Sendable {
  enum Step: Sendable, Equatable {
    case addLearner
    /// The learner at this machine's address has never started, so this machine can be it.
    case take(UInt64)
    /// This machine's member has been removed meanwhile, and its data can never join again.
    case discardData
    case promote(MembershipView.Member)
    case remove(MembershipView.Member, cause: String)
    case enter(ClusterSettings.Master)
    /// Takes a master that is no longer a member out of the settings, and deletes its Node.
    case forget(String)
    /// Takes the arbiter out of the cluster, as `tern member remove` does.
    case retire(String)
    case wait(String)
    case refuse(String)
    case done
  }

  /// A machine that has just died counts as up until the others have closed their silent connections to it.
  static let timeUntilAlive = Duration.seconds(5)
  /// Long enough for a restart of the service.
  static let timeUntilDead = Duration.seconds(15)
  /// A learner is down from its addition until its machine has started it.
  static let timeUntilAbandoned = Duration.seconds(30)
  static let timeToCatchUp = Duration.seconds(300)

  var own: ClusterSettings.Master
  var memberID: UInt64?
  /// The value of `--replace`.
  var replaced: String?

  func nextStep(in view: MembershipView) -> Step {
    precondition(view.isConfirmed, "only a quorum can say who is down")
    let step = chooseStep(in: view)
    switch step {
    case .addLearner, .take: precondition(memberID == nil, "a machine has one member")
    case .remove(let member, _):
      precondition(memberID == nil, "only a machine that needs a place removes a member")
      precondition(member.isLearner || isDead(member), "a voter that may be up is never removed")
    case .promote(let member): precondition(member.isLearner, "only a learner is promoted")
    case .done:
      precondition(view.voters.contains { memberID.map($0.has) == true }, "a master is a voter")
      precondition(view.masters.contains { $0.name == own.name }, "a master is in the settings")
    case .retire(let name): precondition(view.settings.arbiter?.name == name, "only an arbiter is retired")
    case .discardData, .enter, .forget, .wait, .refuse: break
    }
    return step
  }

  private func chooseStep(in view: MembershipView) -> Step {
    if let step = settingsStep(view) { return step }
    if let memberID {
      guard let member = view.members.first(where: { $0.has(memberID) }) else { return .discardData }
      if member.isLearner { return .promote(member) }
      guard view.masters.contains(where: { $0.name == own.name }) else { return .enter(own) }
      return replacedArbiter(in: view).map { .retire($0) } ?? .done
    }
    if let reason = objectionToArbiter(view) { return .refuse(reason) }
    if let added = view.members.first(where: { $0.name.isEmpty && $0.address == own.address }) {
      return .take(added.id)
    }
    let predecessors = view.members.filter {
      isInOwnPlace($0.name, $0.address) && !($0.isUp && $0.name == replacedArbiter(in: view))
    }
    if let live = predecessors.first(where: \.isUp) {
      guard live.knownFor >= Self.timeUntilAlive else {
        return .wait("\(live.label), which is in this machine's place and may have only just stopped")
      }
      return .refuse(
        "the master \(live.label) is running, so this machine cannot take its place. Stop it for good, or join "
          + "with a --name and --node-ip of this machine's own, and without --replace."
          + (own.isArbiter ? " That needs `tern reset` and a new token." : ""))
    }
    if let dead = predecessors.first { return removal(of: dead, "this machine takes its place") }
    // A master that has lost its disk is a learner too, but the leader looks after that one.
    let joining = view.members.first { member in
      member.isLearner && !view.masters.contains { $0.name == member.name }
    }
    if let joining { return step(forOther: joining) }
    return additionStep(view)
  }

  private func isInOwnPlace(_ name: String, _ address: IPAddress?) -> Bool {
    name == own.name || name == replaced || address == own.address
  }

  /// The arbiter that `--replace` names, if it can run beside this master.
  private func replacedArbiter(in view: MembershipView) -> String? {
    guard !own.isArbiter, let arbiter = view.settings.arbiter, arbiter.name == replaced,
      arbiter.name != own.name, arbiter.address != own.address
    else { return nil }
    return arbiter.name
  }

  /// With one arbiter and two masters or more, every quorum has a master that can serve the API.
  private func objectionToArbiter(_ view: MembershipView) -> String? {
    guard own.isArbiter else { return nil }
    let staying = view.masters.filter { !isInOwnPlace($0.name, $0.address) }
    if let other = staying.first(where: \.isArbiter) {
      return "the cluster has the arbiter \(other.name), and takes only one. If that is gone for good, add "
        + "--replace \(other.name). Otherwise undo this join with `tern reset`."
    }
    guard staying.count < 2 else { return nil }
    return
      "an arbiter needs two masters. Beside one, the loss of either machine would stop the cluster. Join "
      + "a second master, and run this command again."
  }

  /// The settings follow the voters.
  private func settingsStep(_ view: MembershipView) -> Step? {
    for voter in view.voters
    where !voter.name.isEmpty && !view.masters.contains(where: { $0.name == voter.name }) {
      // Only an arbiter knows that it is one. If another machine enters it, its service corrects that.
      if voter.name == own.name, voter.address == own.address { return .enter(own) }
      if let address = voter.address { return .enter(.init(name: voter.name, address: address)) }
    }
    return view.leftovers.first.map { .forget($0) }
  }

  /// The store takes one learner at a time.
  private func step(forOther learner: MembershipView.Member) -> Step {
    if let downFor = learner.downFor {
      return downFor < Self.timeUntilAbandoned
        ? .wait("\(learner.label), which is joining too") : .remove(learner, cause: "its join was abandoned")
    }
    return learner.knownFor < Self.timeToCatchUp
      ? .promote(learner) : .remove(learner, cause: "it has begun to join, and does not catch up")
  }

  /// The store adds a member only if the voters that are up are a quorum even after the addition.
  private func additionStep(_ view: MembershipView) -> Step {
    let down = view.voters.filter { !$0.isUp }
    guard let first = down.first, view.voters.count - down.count <= (view.voters.count + 1) / 2 else {
      return .addLearner
    }
    let arbiter = replacedArbiter(in: view)
    if down.count == 1, arbiter == nil {
      return removal(of: first, "no master can be added while it is a member")
    }
    let names = down.map(\.label).joined(separator: ", ")
    guard down.allSatisfy(isDead) else { return .wait("the masters that are down: \(names)") }
    // To remove a master and then retire the arbiter too would leave the cluster a voter short.
    if let arbiter {
      return .refuse(
        "the arbiter \(arbiter) cannot be replaced while a master is down: \(names). Start that, and run this "
          + "command again. If it is gone for good, name it with --replace instead.")
    }
    return .refuse(
      "no master can be added while these are down: \(names). Start one, or name one that is gone for good with "
        + "--replace NAME.")
  }

  private func isDead(_ member: MembershipView.Member) -> Bool {
    (member.downFor ?? .zero) >= Self.timeUntilDead
  }

  private func removal(of member: MembershipView.Member, _ cause: String) -> Step {
    isDead(member)
      ? .remove(member, cause: "it is down, and \(cause)")
      : .wait("\(member.label), which is down. It is removed unless it returns within 15 s")
  }
}
