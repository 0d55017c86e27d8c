internal import KubeObject
internal import MachineMembership
internal import MachineState

/// Chooses the way back for a store that lacks masters.
///
/// Invariant: a finding has a command only if no other way is known to keep more data.
struct RecoveryFacts: Sendable {
  var survey: MasterSurvey
  /// The path of this master's newest scheduled snapshot.
  var snapshot: String?

  /// The only finding of a machine that must not serve, because any other cure would lead astray.
  static func finding(on membership: MembershipState) -> Finding? {
    membership.problem.map {
      Finding(.error, "membership", $0, remedy: membership.remedy, command: "tern reset --yes")
    }
  }

  static let interruption = Finding(
    .error, "membership", "a recovery is not finished",
    remedy: "Unless it is running, complete it:\ntern recover", command: "tern recover --yes")

  var cureWithoutQuorum: (remedy: String, command: String?) {
    let (holders, own) = (survey.holders.map(\.name), survey.own.name)
    let stopped = survey.probes.filter(\.isStopped).map(\.master.name)
    let start = "Start the masters that are down, and run `tern doctor` on each."
    guard holders.count < survey.quorum else {
      return ("Enough masters have the data. Check the paths between them, with `tern doctor` on each.", nil)
    }
    guard let best = holders.first else {
      guard survey.probes.allSatisfy(\.isEmpty) else {
        return (
          start + " If too few can run, `tern recover` goes on from the data or a snapshot of one.", nil
        )
      }
      let remedy =
        "No master has the data. If a disk is missing, mount it. Otherwise go back to the newest snapshot of any "
        + "master with `tern recover --snapshot FILE`, or to a newer backup with `tern init --restore`."
      return (remedy, snapshot.map { "tern recover --yes --snapshot " + $0.quotedForShell })
    }
    guard best == own else {
      return (start + " If they are lost for good, run `tern recover` on \(best).", nil)
    }
    // A machine that is up may still have its data, and with it writes that this one lacks.
    let mayReturn = holders.count + stopped.count >= survey.quorum
    return (
      start + " If they are lost for good, go on from this master's data:\ntern recover",
      mayReturn ? nil : "tern recover --yes"
    )
  }

  /// The command that removes those of these masters whose machines do not respond.
  func removal(of names: [String]) -> String? {
    let gone = survey.probes.filter { $0.isSilent && names.contains($0.master.name) }
    return gone.isEmpty ? nil : gone.map { "tern member remove " + $0.master.name }.joined(separator: " && ")
  }

  /// Masters whose members were removed by another tool, or by a command that was interrupted.
  var leftovers: [Finding] {
    guard let content = survey.holders.first(where: { $0.content.members != nil })?.content else { return [] }
    return content.settings.masters.filter { content.members?.contains($0.name) == false }.map { master in
      let command = "tern member remove " + master.name
      return Finding(
        .error, "membership",
        "\(master.name) is no member of the store, but the settings list it as a master",
        remedy: "Complete its removal:\n" + command, command: command)
    }
  }
}

extension String {
  fileprivate var quotedForShell: String { "'" + replacing("'", with: #"'\''"#) + "'" }
}
