internal import MachineMembership
internal import MachineState
internal import MemberHealth

/// Whether the store can commit, which members keep it from that, and how many more failures it tolerates.
///
/// Invariant: a member that responds is never given up, however unready it is. Its finding has no `ifLost`.
struct QuorumFacts {
  private static let check = "quorum"

  var view: MembershipView
  var recovery: RecoveryFacts?

  private var silent: [MembershipView.Member] { view.members.filter { !$0.responds } }
  private var unready: [MembershipView.Member] { view.members.filter { $0.responds && $0.cause != nil } }
  private var ready: [MembershipView.Member] { view.voters.filter { $0.responds && $0.isReady } }

  var findings: [Finding] {
    let faulty = unready.filter { $0.cause?.isLocalFault == true }
    let isMajorityUp = view.voters.count { $0.responds || $0.isUp } >= view.quorum
    // The way back is then to repair a member, and not to recover from another.
    if !view.hasReadyQuorum, isMajorityUp, !faulty.isEmpty {
      // A member whose applier or checkpoint is stuck still stores entries, for as long as its memory lasts.
      let finding = Finding(
        .error, Self.check, "the store has no quorum of ready members, so writes fail or soon will" + silence,
        remedy: "Repair the members that are not ready, and start those that are down.")
      return faulty.map { self.finding(onUnready: $0, effect: "") } + [finding]
    }
    guard view.hasQuorum else {
      // The others lack a leader through no fault of their own.
      return faulty.map { finding(onUnready: $0, effect: "") } + [lostQuorum]
    }
    let effect = ", so the store now tolerates \(Self.failures(ready.count - view.quorum))"
    // One finding each, because one may be lost for good while another returns.
    let findings =
      silent.map { finding(onSilent: $0, effect: effect) }
      + unready.filter { !$0.isLearner || $0.cause?.isLocalFault == true }.map {
        finding(onUnready: $0, effect: effect)
      }
    return (findings + lostLinks + shape).orPassed(Self.check, tolerance)
  }

  private var silence: String { silent.isEmpty ? "" : ", and no response from \(silent.map(\.label).listed)" }

  private var lostQuorum: Finding {
    let cure = recovery?.cureWithoutQuorum
    let subject = recovery?.survey.serverWithQuorum == nil ? "the store" : "this master"
    return Finding(
      .error, Self.check, "\(subject) has no quorum" + silence,
      remedy: cure?.remedy ?? "Run `tern doctor` on each master.", command: cure?.command,
      ifLost: cure?.ifLost)
  }

  private func finding(onSilent member: MembershipView.Member, effect: String) -> Finding {
    let name = member.label
    // A master may be switched off once its drain is complete.
    if view.drained.contains(name), view.settings.drains[name] != .draining {
      return Finding(
        .warning, Self.check, "\(name) is drained and off" + effect,
        remedy: "Start it before you take another master out of use.", ifLost: recovery?.removal(of: name))
    }
    let probe = recovery?.survey.probes.first { $0.master.name == name }
    let start =
      if case .refusing(let reason)? = probe?.state {
        "Its member runs, and refuses this master: \(reason). Run `tern doctor` there, and compare the clocks."
      } else if probe?.isStopped == true {
        "Its machine is up, and its member does not run. `tern doctor` and `journalctl -u tern` there say why."
      } else if member.isUp {
        "Its peers are still connected to it. Start that master or, if it runs, run `tern doctor` there: its member "
          + "may be out of file descriptors, or a firewall may block port 2379."
      } else {
        "Start that master."
      }
    return Finding(
      .error, Self.check, "no response from \(name)" + effect,
      remedy: start
        + " If it is gone for good, replace it with `tern join \(flag(for: member))`, or remove it:\n"
        + "tern member remove NAME", ifLost: recovery?.removal(of: name))
  }

  private func finding(onUnready member: MembershipView.Member, effect: String) -> Finding {
    let cause = member.cause ?? .ready
    // A member cannot tell why its links fail, but which of them do says where to look.
    let lost = member.lostLinks.filter(ready.map(\.label).contains)
    let links = lost.isEmpty ? "" : ", and no link to \(lost.listed)"
    let remedy =
      cause == .notAMember
      ? "Run `tern doctor` there."
      : cause.advice + " Run `tern doctor` there, which checks its disk, paths and certificates."
    return Finding(
      .error, Self.check, "\(member.label) is not ready: \(cause.summary)" + links + effect, remedy: remedy)
  }

  private func flag(for member: MembershipView.Member) -> String {
    member.name == view.settings.arbiter?.name ? "--arbiter" : "--master"
  }

  /// Two followers need their link only when the leader fails.
  private var lostLinks: [Finding] {
    ready.flatMap { one in
      ready.filter {
        one.label < $0.label && one.lostLinks.contains($0.label) && $0.lostLinks.contains(one.label)
      }
      .map { other in
        Finding(
          .warning, Self.check,
          "\(one.label) and \(other.label) have no link, so they cannot form a quorum with each other",
          remedy: "Run `tern doctor` on both, and check port 2380 in both directions.")
      }
    }
  }

  private var shape: [Finding] {
    let learners = view.members.filter(\.isLearner).map {
      Finding(
        .warning, Self.check, "\($0.label) is a learner, and does not vote",
        remedy: "Unless it is joining now, run its `tern join --master` again.")
    }
    guard view.voters.count.isMultiple(of: 2) else { return learners }
    return learners + [
      Finding(
        .warning, Self.check, "\(tolerance), like one master less",
        remedy: "Add one with `tern join --master`"
          + (view.settings.arbiter == nil ? ", or a small machine with `tern join --arbiter`." : "."))
    ]
  }

  private var tolerance: String {
    let count = view.voters.count { $0.name != view.settings.arbiter?.name }
    let subject =
      "\(count) \(count == 1 ? "master" : "masters")" + (count < view.voters.count ? " and an arbiter" : "")
    return "\(subject) \(view.voters.count == 1 ? "tolerates" : "tolerate") "
      + Self.failures(view.voters.count - view.quorum)
  }

  private static func failures(_ count: Int) -> String {
    count < 1 ? "no failure" : count == 1 ? "1 failure" : "\(count) failures"
  }
}
