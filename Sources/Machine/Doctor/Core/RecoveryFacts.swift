internal import KubeClient
internal import KubeObject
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
  /// The path of this master's newest scheduled snapshot.
  var snapshot: String?

  /// The only finding of a machine that must not serve, because any other cure would lead astray.
  static func finding(on membership: MembershipState) -> Finding? {
    membership.problem.map {
      Finding(.error, "membership", $0, remedy: membership.remedy, command: "tern reset --yes")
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

  var cureWithoutQuorum: Cure {
    let (holders, own) = (survey.holders.map(\.name), survey.own.name)
    let down = survey.down
    let start = "Start the masters that are down, and run `tern doctor` on each."
    let moved = survey.moved.filter { down.contains($0.name) }
    guard moved.isEmpty else {
      let places = moved.map { "\($0.name) is at \($0.address.text)" }.listed
      return Cure(remedy: "Masters have moved: \(places). Follow them:\ntern move", command: "tern move")
    }
    guard survey.serverWithQuorum == nil else {
      return Cure(
        remedy: "Open the ports 2379 and 2380 between this master and the others, which still serve the API.")
    }
    guard holders.count < survey.view.quorum else {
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
    guard let best = holders.first else {
      guard survey.probes.allSatisfy(\.isEmpty) else {
        return Cure(
          remedy: start + " If too few can run, `tern recover` goes on from the data or a snapshot of one.")
      }
      let remedy =
        "No master has the data. If a disk is missing, mount it. Otherwise go back to the newest snapshot of any "
        + "master with `tern recover --snapshot FILE`, or to a newer backup with `tern backup restore`."
      // Another master's snapshot may be newer.
      let snapshot = survey.probes.count == 1 ? snapshot : nil
      return Cure(
        remedy: remedy, command: snapshot.map { "tern recover --yes --snapshot " + $0.quotedForShell })
    }
    guard best == own else {
      return Cure(remedy: start + " If they are lost for good, run `tern recover` on \(best).")
    }
    let remedy = start + " If they are lost for good, go on from this master's data:\ntern recover"
    let command = "tern recover --yes"
    return down.isEmpty
      ? Cure(remedy: remedy, command: command)
      : Cure(remedy: remedy, ifLost: .init(masters: down, command: command))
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

extension String {
  fileprivate var quotedForShell: String { "'" + replacing("'", with: #"'\''"#) + "'" }
}
