internal import MachineMembership

/// Which machines `tern upgrade` restarts and in which order, or why it may not begin.
///
/// Invariant: only the first step may be taken on the strength of this plan if that step is a master's or is
/// unfinished. The leader may change, and the problems of an unfinished machine are not listed.
struct UpgradePlan: Sendable, Equatable {
  struct Step: Sendable, Equatable {
    var name: String
    var isMaster: Bool
    /// The start of the machine that is to end.
    var start: String
    /// An earlier run has asked for this restart, and has not seen the machine come back.
    var isUnfinished: Bool
  }

  struct Problem: Sendable, Equatable, Encodable {
    enum Kind: String, Encodable {
      /// These two may pass within seconds.
      case silent, unhealthy
      case separateUnits, otherVersion, downgrade, invalidSkip
    }

    var machine: String
    var kind: Kind
    var message: String
    var canBeSkipped = false
  }

  private(set) var steps: [Step] = []
  private(set) var problems: [Problem] = []

  /// `version` is that of the installed program, as `tern --version` prints it.
  init(_ machines: [UpgradeFacts], version: String, skipping: Set<String>, allowsDowngrade: Bool) {
    for name in skipping.sorted() {
      let machine = machines.first { $0.name == name }
      guard machine == nil || machine?.master != nil else { continue }
      let message =
        machine == nil ? "--skip names it, but there is no such node" : "a master cannot be skipped"
      problems.append(Problem(machine: name, kind: .invalidSkip, message: message))
    }
    for machine in machines.sorted(by: { Self.rank($0) < Self.rank($1) })
    where !skipping.contains(machine.name) {
      let (report, isMaster) = (machine.report, machine.master != nil)
      if let start = report.restartRequest {
        steps.append(Step(name: machine.name, isMaster: isMaster, start: start, isUnfinished: true))
      } else if let (kind, message) = Self.problem(of: machine, version, allowsDowngrade: allowsDowngrade) {
        problems.append(Problem(machine: machine.name, kind: kind, message: message, canBeSkipped: !isMaster))
      } else if report.running != version, let start = report.start {
        steps.append(Step(name: machine.name, isMaster: isMaster, start: start, isUnfinished: false))
      }
    }
  }

  /// Whether a second look may find fewer problems.
  var mayImprove: Bool { problems.contains { $0.kind == .silent || $0.kind == .unhealthy } }

  /// Masters go first, because a kubelet must not be newer than an API server (Kubernetes' version skew policy).
  /// With the leader last among them, leadership moves only once.
  private static func rank(_ machine: UpgradeFacts) -> (Int, String) {
    guard machine.report.restartRequest == nil else { return (0, machine.name) }
    return (machine.master.map { $0.isLeader ? 2 : 1 } ?? 3, machine.name)
  }

  private static func problem(
    of machine: UpgradeFacts, _ version: String, allowsDowngrade: Bool
  ) -> (Problem.Kind, String)? {
    let report = machine.report
    guard let running = report.running, report.start != nil else {
      return (
        .separateUnits,
        "it has never reported a version, so it does not run tern.service. Run `tern adopt` there"
      )
    }
    guard report.reportResponse != nil, report.reportResponse == report.reportRequest else {
      return (.silent, "it does not respond. It is down, or tern.service does not run there")
    }
    guard let installed = report.installed else {
      return (.otherVersion, "`tern --version` fails there. Install \(version) again")
    }
    guard installed == version else {
      return (.otherVersion, "it has \(installed) installed. Install \(version) there")
    }
    if !allowsDowngrade, release(of: version).lexicographicallyPrecedes(release(of: running)) {
      return (.downgrade, "it runs \(running), which is newer. To go back, pass --allow-downgrade")
    }
    return machine.healthProblem.map { (.unhealthy, $0) }
  }

  /// Two commits of one release have no order.
  private static func release(of version: String) -> [Int] {
    version.prefix { $0.isNumber || $0 == "." }.split(separator: ".").compactMap { Int($0) }
  }
}
