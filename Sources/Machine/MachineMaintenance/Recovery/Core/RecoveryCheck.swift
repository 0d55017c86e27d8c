internal import KubeClient
internal import KubeObject
internal import MachineBackup
internal import MachineMembership
internal import MachineState

/// Decides whether a master may go on as the only one of its cluster.
///
/// Invariants:
/// - No flag allows it while a member or an API server shows a quorum, or a member of a later recovery responds.
/// - Without `force`, a master that has not told what data it has is given up only if it is silent in all channels.
struct RecoveryCheck {
  var survey: MasterSurvey
  var force = false
  /// Whether it goes on from other data than the member's present one, which is then of no use for a quorum.
  var replacesData = false

  /// Why it must not begin, in whole sentences.
  var refusal: String? {
    if survey.membership == .clone, let problem = survey.membership.problem {
      return "\(problem). \(survey.membership.remedy(asArbiter: false))"
    }
    if let (name, _) = survey.successor {
      return "the cluster has already been recovered, and runs on \(name). `tern doctor` says how to join it."
    }
    if let name = survey.quorumWitness {
      return "the store has a quorum, as \(name) confirms, so there is nothing to recover. "
        + "`tern member remove NAME` removes a master that is gone."
    }
    if let server = survey.serverWithQuorum {
      return
        "the store has a quorum, as the API server \(server) confirms, and only this master is cut off from it. "
        + "`tern doctor` checks the paths to the ports 2379 and 2380."
    }
    guard survey.hasAddress else {
      return "no link of this machine has its address \(survey.own.address.text). See `tern doctor`."
    }
    return force ? nil : doubt.map { $0 + " To go on all the same, pass --force." }
  }

  private var doubt: String? {
    if let exclusion = survey.exclusion {
      let names = exclusion.masters.map(\.name).joined(separator: ", ")
      return "the cluster has gone on without this master, on \(names), so the data here is out of date. "
        + "Recover on one of those if it survives."
    }
    if let (name, reason) = survey.refusals.first {
      return "\(name) is running, and may have a quorum, but refuses this master: \(reason). "
        + "Run `tern doctor` on both."
    }
    if let master = survey.moved.first {
      return
        "\(master.name) has moved to \(master.address.text). Run `tern move` first."
    }
    if let (name, sign) = survey.signsOfLife.first {
      return "\(name) is running, and may have a quorum or newer data: \(sign). "
        + "Run `tern doctor` on both, or stop tern.service there."
    }
    guard !replacesData, survey.ownProbe?.isEmpty != true else { return nil }
    let others = survey.holders.map(\.name).filter { $0 != survey.own.name }
    guard others.count + 1 >= survey.view.quorum else { return nil }
    let names = ([survey.own.name] + others).joined(separator: ", ")
    return "a majority of the masters is left, so nothing needs to be given up: \(names). "
      + "Run `systemctl start tern` and `tern doctor` on each."
  }

  /// Why it must not go on from data at this revision.
  func refusal(atRevision revision: Int64) -> String? {
    guard !force, let (name, content) = survey.holders.first(where: { $0.name != survey.own.name }),
      content.revision > revision
    else { return nil }
    return
      "\(name) has newer data, at revision \(content.revision) and not \(revision). Run `tern recover` there."
  }

  /// Why it must not go on from this master's data, beside a file or an archive that keeps more.
  func refusal(among copies: CopyComparison) -> String? {
    guard !force, let best = copies.best, best.master == nil,
      copies.copies.contains(where: { $0.master == survey.own.name })
    else { return nil }
    return (["\(best.title) has writes that this master lacks."] + copies.summary).joined(separator: " ")
      + " Nothing was changed. Pass --force to give them up, or keep them with:\n  "
      + best.command(asks: true)
  }

  /// What the user has to know before agreeing.
  var warnings: [String] {
    let others = survey.probes.filter { probe in
      probe.master.name != survey.own.name && survey.settings.masters.contains(probe.master)
    }
    guard !others.isEmpty else { return [] }
    let names = others.map(\.master.name).joined(separator: ", ")
    return ["The cluster goes on without \(names), and without any writes that had not reached this master."]
      + others.filter { $0.isStopped && !replacesData }.map {
        "The machine \($0.master.name) is up. If it still has its data, start tern.service there instead."
      }
  }
}
