internal import KubeClient
internal import KubeObject
internal import MachineBackup
internal import MachineMembership
internal import MachineState

/// Chooses the way back for a store that lacks masters.
///
/// Invariant: a finding has a command only if no other way is known to keep more data. A master that is down may have
/// more, so a cure that gives it up is offered only as `ifLost`.
struct RecoveryFacts: Sendable {
  struct Cure {
    var remedy: String
    var command: String?
    var ifLost: Finding.LossCure?
  }

  var survey: MasterSurvey
  /// Nil until they are compared, which takes long, and is only needed if `needsCopies`.
  var copies: CopyComparison?

  /// The only finding of a machine that must not serve, because any other cure would lead astray.
  static func finding(on membership: MembershipState, isArbiter: Bool = false) -> Finding? {
    membership.problem.map {
      Finding(
        .error, "membership", $0, remedy: membership.remedy(asArbiter: isArbiter), command: "tern reset --yes"
      )
    }
  }

  /// It may have the last copy of the data, so a person decides.
  static func cloneWithoutOriginal(record: String) -> Finding {
    Finding(
      .error, "clone", "this machine is a clone, and its original does not respond",
      remedy: "If the original still exists, run `tern reset` here. If it is lost for good, take its place:\n"
        + "rm \(record) && tern move")
  }

  static let interruption = Finding(
    .error, "membership", "a recovery is not finished",
    remedy: "Unless it is running, complete it:\ntern recover", command: "tern recover --yes")

  var cureWithoutQuorum: Cure { repair ?? wayBack }

  /// A master whose own member is down is first told to start it.
  var needsCopies: Bool { !survey.view.hasQuorum && repair == nil && survey.ownProbe?.responds == true }

  /// A cure that gives up nothing. Nil if too few masters are known to be left for one.
  private var repair: Cure? {
    let moved = survey.moved.filter { survey.down.contains($0.name) }
    guard moved.isEmpty else {
      let places = moved.map { "\($0.name) is at \($0.address.text)" }.listed
      return Cure(remedy: "Masters have moved: \(places). Follow them:\ntern move", command: "tern move")
    }
    guard survey.serverWithQuorum == nil else {
      return Cure(
        remedy: "Open the ports 2379 and 2380 between this master and the others, which still serve the API.")
    }
    guard survey.holders.count < survey.view.quorum else {
      return Cure(
        remedy: "Enough masters have the data. Check the paths between them, with `tern doctor` on each.")
    }
    let refusing = survey.refusals.map(\.name)
    guard refusing.isEmpty else {
      return Cure(
        remedy: "These masters run, and may have the data and a quorum, but refuse this one: "
          + "\(refusing.listed). Run `tern doctor` there, and compare the clocks.")
    }
    if let (name, sign) = survey.signsOfLife.first {
      return Cure(
        remedy: "\(name) is running: \(sign). Run `tern doctor` there, and check the ports 2379 and 2380.")
    }
    return nil
  }

  private var wayBack: Cure {
    let copies = copies ?? CopyComparison(members: survey)
    let isLost = survey.probes.allSatisfy(\.isEmpty)
    let start =
      isLost
      ? "No master has the data. If a disk is missing, mount it."
      : "Start the masters that are down, and run `tern doctor` on each."
    let facts = ([start] + copies.summary).joined(separator: " ")
    guard isLost || !survey.holders.isEmpty else {
      return Cure(
        remedy: facts + " If too few can run, `tern recover` goes on from the data or a snapshot of one.")
    }
    guard let best = copies.best else {
      return Cure(
        remedy: facts
          + " Otherwise go back to the snapshot, backup or archive with the highest revision, with "
          + "`tern recover --snapshot`.")
    }
    let condition = isLost ? "Otherwise" : "If they are lost for good,"
    // It lacks Kubernetes' keys, so a person has to carry its data to a master.
    if let arbiter = survey.settings.arbiter?.name, (best.master ?? survey.own.name) == arbiter {
      let step = best.master == nil ? "copy \(best.title) from" : "save its data with `tern recover` on"
      return Cure(
        remedy: "\(facts) \(condition) \(step) the arbiter \(arbiter), and give that file to "
          + "`tern recover --snapshot` on a master. See docs/operate/arbiter.md.")
    }
    if let master = best.master, master != survey.own.name {
      return Cure(remedy: "\(facts) \(condition) run `tern recover` on \(master).")
    }
    // Each master knows only its own files.
    let mayBeBeaten =
      best.master == nil && !best.isArchive
      && survey.probes.contains { $0.master != survey.own && $0.responds }
    let remedy =
      "\(facts) \(condition) go on from \(best.master == nil ? best.title : "this master's data")"
      + (mayBeBeaten ? ", unless `tern doctor` on another master names a higher revision" : "") + ":\n"
      + best.command(asks: true)
    let needsPerson =
      mayBeBeaten || best.isSuperseded || best.needsPassphrase
      || (best.master == nil && !copies.doubts.isEmpty)
    guard !needsPerson else { return Cure(remedy: remedy) }
    let command = best.command(asks: false)
    return survey.down.isEmpty
      ? Cure(remedy: remedy, command: command)
      : Cure(remedy: remedy, ifLost: .init(masters: survey.down, command: command))
  }

  /// Nil unless the master is down.
  func removal(of name: String) -> Finding.LossCure? {
    survey.down.contains(name) ? .init(masters: [name], command: "tern member remove " + name) : nil
  }

  /// Masters whose members were removed by another tool, or by a command that was interrupted.
  var leftovers: [Finding] {
    survey.view.leftovers.map { name in
      let command = "tern member remove " + name
      return Finding(
        .error, "membership",
        "\(name) is no member of the store, but the settings list it as a master",
        remedy: "Complete its removal:\n" + command, command: command)
    }
  }
}
