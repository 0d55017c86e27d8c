internal import KubeClient
internal import KubeObject
internal import MachineMembership
internal import MachineState

/// The store, as a master sees it.
struct StoreFacts: Sendable {
  enum Backup: Sendable {
    case unknown, never
    case made(Timestamp)
  }

  struct Snapshots: Sendable {
    var directory: String
    var interval: Duration
    var newest: Timestamp?
    var newestFile: String?
  }

  var now: Timestamp
  var view: MembershipView
  var backup = Backup.unknown
  /// This master's. Nil if none are scheduled.
  var snapshots: Snapshots?
  /// Nil unless a rotation of the CAs is under way.
  var rotationCommand: String?
  var recovery: RecoveryFacts?
  var archive: ArchiveFacts?
  /// By check, why its record could not be read.
  var unread: [String: String] = [:]

  private static let oldBackup: Int64 = 7 * 86400

  private var members: [MembershipView.Member] { view.members }
  /// The masters that may be switched off, because their drain is complete.
  private var drained: Set<String> { view.drained.filter { view.settings.drains[$0] != .draining } }

  var findings: [Finding] {
    quorum + (recovery?.leftovers ?? []) + alarms + rotation + backupAge + snapshotAge
      + archiveState + unchecked
  }

  private var unchecked: [Finding] {
    unread.sorted { $0.key < $1.key }.map { .unchecked($0.key, cause: $0.value) }
  }

  private var rotation: [Finding] {
    guard let rotationCommand else { return [] }
    let remedy = "Unless its command is running, complete it:\n" + rotationCommand
    return [
      Finding(
        .warning, "certificates", "a rotation of the CAs is not finished", remedy: remedy,
        command: rotationCommand)
    ]
  }

  private var quorum: [Finding] {
    let check = "quorum"
    let silent = members.filter { !$0.responds }.map(\.label)
    guard view.hasQuorum else {
      let cure = recovery?.cureWithoutQuorum
      let subject = recovery?.survey.serverWithQuorum == nil ? "the store" : "this master"
      return [
        Finding(
          .error, check,
          "\(subject) has no quorum" + (silent.isEmpty ? "" : ", and no response from \(silent.listed)"),
          remedy: cure?.remedy ?? "Run `tern doctor` on each master.", command: cure?.command,
          ifLost: cure?.ifLost)
      ]
    }
    let voters = view.voters
    var findings: [Finding] = []
    let spare = max(voters.count(where: \.responds) - view.quorum, 0)
    // One finding each, because one may be lost for good while another returns.
    for name in silent where !drained.contains(name) {
      findings.append(
        Finding(
          .error, check,
          "no response from \(name), so the store now tolerates \(Self.failures(spare))",
          remedy:
            "Start that master. If it is gone for good, replace it with `tern join --master`, or remove it:\n"
            + "tern member remove NAME", ifLost: recovery?.removal(of: name)))
    }
    for name in silent where drained.contains(name) {
      findings.append(
        Finding(
          .warning, check, "\(name) is drained and off, so the store now tolerates \(Self.failures(spare))",
          remedy: "Start it before you take another master out of use.", ifLost: recovery?.removal(of: name)))
    }
    for member in members where member.isLearner {
      findings.append(
        Finding(
          .warning, check, "\(member.label) is a learner, and does not vote",
          remedy: "Unless it is joining now, run its `tern join --master` again."))
    }
    let tolerance =
      "\(voters.count) \(voters.count == 1 ? "master tolerates" : "masters tolerate") "
      + Self.failures(voters.count - view.quorum)
    if voters.count.isMultiple(of: 2) {
      findings.append(
        Finding(
          .warning, check, "\(tolerance), like one master less", remedy: "Add one with `tern join --master`.")
      )
    }
    return findings.orPassed(check, tolerance)
  }

  private static func failures(_ count: Int) -> String {
    count < 1 ? "no failure" : count == 1 ? "1 failure" : "\(count) failures"
  }

  private var alarms: [Finding] {
    guard members.contains(where: \.responds) else { return [] }
    return Set(members.flatMap(\.alarms)).sorted().map { alarm in
      Finding(
        .error, "alarms", "the store has raised the alarm \(alarm), and refuses writes",
        remedy: alarm == "NOSPACE"
          ? "Compact, defragment and disarm the alarm, as under \"Quota\" in docs/etcd/recovery.md."
          : "Replace the member that differs, as under \"Diverging members\" in docs/etcd/members.md.")
    }.orPassed("alarms", "none is raised")
  }

  private var archiveState: [Finding] { archive.map { [$0.finding(at: now)] } ?? [] }

  private var backupAge: [Finding] {
    let remedy = "Run `tern backup schedule URL`, or copy files of `tern backup save` off the masters."
    switch backup {
    case .unknown: return []
    case .never: return [Finding(.warning, "backup", "the cluster has never been backed up", remedy: remedy)]
    case .made(let time):
      let age = max(now.seconds - time.seconds, 0)
      let text = "the last one is \(Duration.seconds(age).rounded) old"
      return [
        age > Self.oldBackup
          ? Finding(.warning, "backup", text, remedy: remedy) : Finding(.ok, "backup", text)
      ]
    }
  }

  private var snapshotAge: [Finding] {
    guard let snapshots else { return [] }
    let age = snapshots.newest.map { Duration.seconds(max(now.seconds - $0.seconds, 0)) }
    let text = age.map { "the last one is \($0.rounded) old" } ?? "\(snapshots.directory) has none"
    if let age, age <= snapshots.interval * 2 + .seconds(60) { return [Finding(.ok, "snapshot", text)] }
    return [
      Finding(
        .warning, "snapshot", text + ", though one is due every \(snapshots.interval.rounded)",
        remedy: "A snapshot needs a quorum and free space. The log says why one has failed:\n"
          + "journalctl -u tern --grep snapshot")
    ]
  }
}
