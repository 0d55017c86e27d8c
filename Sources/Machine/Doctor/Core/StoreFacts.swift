internal import KubeClient
internal import KubeObject
internal import MachineMembership
internal import MachineState
internal import MemberHealth

/// The store, as a master sees it.
struct StoreFacts: Sendable {
  enum Backup: Sendable {
    case unknown, never
    case made(Timestamp)
  }

  struct Snapshots: Sendable {
    var directory: String
    var interval: Duration
    var dates: [Timestamp] = []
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

  var findings: [Finding] {
    QuorumFacts(view: view, recovery: recovery).findings + (recovery?.leftovers ?? []) + alarms + rotation
      + backupAge + snapshotAge + snapshotDate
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

  private var alarms: [Finding] {
    guard members.contains(where: \.responds) else { return [] }
    // A member that is behind may still have an alarm that was disarmed.
    let ready = members.filter { $0.responds && $0.isReady }
    let raised = (ready.isEmpty ? members : ready).flatMap(\.alarms)
    return Set(raised.map(\.name)).sorted().map { name in
      let restricts = raised.contains { $0.name == name && $0.restrictsWrites }
      return Finding(
        .error, "alarms",
        "the store has raised the alarm \(name), and "
          + (restricts ? "refuses writes" : "has stopped a member"),
        remedy: ReportedAlarm.advice(for: name))
    }.orPassed("alarms", "none is raised")
  }

  private var archiveState: [Finding] { archive.map { [$0.finding(at: now)] } ?? [] }

  private var backupAge: [Finding] {
    let remedy = "Run `tern backup schedule URL`, or copy files of `tern backup save` off the masters."
    switch backup {
    case .unknown: return []
    case .never: return [Finding(.warning, "backup", "the cluster has never been backed up", remedy: remedy)]
    case .made(let time):
      if let future = FutureDate(time, at: now) {
        return [
          future.finding("backup", of: "the last one", otherwise: "its age is unknown, so make another")
        ]
      }
      let age = max(now.seconds - time.seconds, 0)
      let text = "the last one is \(Duration.seconds(age).rounded) old"
      return [
        age > Self.oldBackup
          ? Finding(.warning, "backup", text, remedy: remedy) : Finding(.ok, "backup", text)
      ]
    }
  }

  private var snapshotDate: [Finding] {
    guard let future = snapshots?.dates.max().flatMap({ FutureDate($0, at: now) }) else { return [] }
    return [
      future.finding(
        "clock", of: "a snapshot", otherwise: "nothing is lost, since snapshots count by revision")
    ]
  }

  private var snapshotAge: [Finding] {
    guard let snapshots else { return [] }
    let newest = snapshots.dates.filter { FutureDate($0, at: now) == nil }.max()
    let age = newest.map { Duration.seconds(max(now.seconds - $0.seconds, 0)) }
    let lack = snapshots.dates.isEmpty ? "has none" : "has none of a known age"
    let text = age.map { "the last one is \($0.rounded) old" } ?? "\(snapshots.directory) \(lack)"
    if let age, age <= snapshots.interval * 2 + .seconds(60) { return [Finding(.ok, "snapshot", text)] }
    return [
      Finding(
        .warning, "snapshot", text + ", though one is due every \(snapshots.interval.rounded)",
        remedy: "A snapshot needs a quorum and free space. The log says why one has failed:\n"
          + "journalctl -u tern --grep snapshot")
    ]
  }
}
