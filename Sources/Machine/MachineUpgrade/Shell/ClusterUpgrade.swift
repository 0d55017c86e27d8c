internal import EtcdClient
internal import Glibc
internal import Host
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import MachineMembership
package import MachineState
internal import Snapshots

/// `tern upgrade`: restarts the machines of a cluster one at a time into the installed program.
///
/// Its progress is on the Nodes, in each `UpgradeAnnotations`, so it can be killed, and run again on any master.
package struct ClusterUpgrade {
  package struct Options: Sendable {
    package var isDryRun = false
    package var allowsDowngrade = false
    package var skipped: Set<String> = []
    /// For each machine to come back.
    package var timeout = Duration.seconds(300)

    package init() {}
  }

  /// How long the machines have at first to respond, and to be healthy.
  private static let checkTime = Duration.seconds(20)
  private static let pause = Duration.milliseconds(500)

  private let observer: UpgradeObserver
  private let options: Options
  private var report: UpgradeReport
  private var machine: Machine { observer.machine }

  /// Once the cluster has been checked, a failure is not thrown, but is the report's `error`.
  package static func run(on machine: Machine, _ options: Options) async throws -> UpgradeReport {
    var program = InstalledProgram()
    guard let version = await program.version() else {
      throw CommandFailure("`tern --version` fails on this machine. Install the package again.")
    }
    StandardError.print("checking the cluster")
    return try await machine.withStore { store in
      var upgrade = ClusterUpgrade(
        observer: UpgradeObserver(machine: machine, masters: try await masters(of: machine)),
        options: options,
        report: UpgradeReport(version: version))
      do {
        if options.isDryRun {
          _ = try await upgrade.prepare()
        } else {
          try await MaintenanceLock.holding(as: "`tern upgrade` on \(machine.configuration.name)", in: store)
          {
            try await upgrade.carryOut(holding: $0)
          }
        }
      } catch  where !upgrade.report.machines.isEmpty {
        upgrade.report.error = error.explanation
      }
      return upgrade.report
    }
  }

  private static func masters(of machine: Machine) async throws -> [ClusterSettings.Master] {
    let view: MembershipView
    do { view = try await .confirmed(from: machine) } catch {
      throw CommandFailure("\(error). See `tern status`.")
    }
    if let name = view.drained.min() {
      throw CommandFailure("the master \(name) is drained. Run `tern undrain \(name)` first.")
    }
    let (masters, members) = (view.masters, view.members.map(\.name))
    guard masters.map(\.name).sorted() == members.sorted() else {
      throw CommandFailure(
        "the store has the members \(members.sorted()), but the cluster has the masters "
          + "\(masters.map(\.name).sorted()). Finish the `tern join` that has begun, or remove a master that is "
          + "gone with `tern member remove NAME`.")
    }
    return masters
  }

  /// Asks each machine for a current report, and returns the first plan.
  private mutating func prepare() async throws -> (plan: UpgradePlan, hasBegun: Bool) {
    let request = UpgradeAnnotations.requestingReport(UpgradeAnnotations.newID())
    try await retrying { client in
      for found in try await observer.nodes(client)
      where found.report.running != nil && !options.skipped.contains(found.name) {
        try await client.annotate(node: found.name, request)
      }
    }
    let (plan, observed) = try await check(for: Self.checkTime)
    report.begin(plan, observed, skipping: options.skipped)
    try refuseProblems(of: plan)
    if observer.masters.count < 3, plan.steps.contains(where: \.isMaster) {
      StandardError.print(
        "warning: with fewer than three masters, the API pauses while one restarts. Pods keep running.")
    }
    return (plan, observed.contains { $0.report.running == report.version })
  }

  private func check(for limit: Duration) async throws -> (UpgradePlan, [UpgradeFacts]) {
    let deadline = ContinuousClock.now + limit
    while true {
      try await Task.sleep(for: Self.pause)
      let observed = try await retrying { try await observer.all($0) }
      let plan = UpgradePlan(
        observed, version: report.version, skipping: options.skipped, allowsDowngrade: options.allowsDowngrade
      )
      if !plan.mayImprove || ContinuousClock.now >= deadline { return (plan, observed) }
    }
  }

  private func retrying<Value>(_ body: (KubeClient) async throws -> Value) async throws -> Value {
    let deadline = ContinuousClock.now + min(options.timeout, .seconds(60))
    while true {
      do { return try await machine.withAPI(body) } catch {
        guard ContinuousClock.now < deadline else {
          throw CommandFailure("cannot use the API: \(error.explanation). See `tern doctor`.")
        }
      }
      try await Task.sleep(for: Self.pause)
    }
  }

  private mutating func refuseProblems(of plan: UpgradePlan) throws {
    report.problems = plan.problems
    guard plan.problems.isEmpty else { throw CommandFailure(report.refusal(skipping: options.skipped)) }
  }

  private mutating func carryOut(holding lock: MaintenanceLock) async throws {
    let (plan, hasBegun) = try await prepare()
    var steps = plan.steps[...]
    var hasSnapshot = false
    while let step = steps.popFirst() {
      if !step.isUnfinished {
        if !hasSnapshot { try await saveSnapshot(keepingEarlier: hasBegun) }
        hasSnapshot = true
        try await lock.confirm()
      }
      try await restart(step)
      guard step.isMaster || step.isUnfinished else { continue }
      let (next, _) = try await check(for: options.timeout)
      try refuseProblems(of: next)
      steps = next.steps[...]
    }
  }

  /// A run that goes on keeps the snapshot from before the first restart. One that is older than a day is from an
  /// earlier upgrade to this version, to which the cluster is going back. Or a clock was wrong, so it is set aside.
  private mutating func saveSnapshot(keepingEarlier: Bool) async throws {
    // Root must not write where the user tern can.
    let directory = machine.layout.nodeDirectory + "/upgrade"
    let words = report.version.split { !($0.isLetter || $0.isNumber || $0 == ".") }
    let file = "\(directory)/before-\(words.joined(separator: "-")).db"
    let age = try? abs(time(nil) - FileStatus(file).modified.seconds)
    if !keepingEarlier || age ?? .max > 86400 {
      StandardError.print("saving a snapshot as \(file)")
      try Directories.create(directory)
      // A later attempt would replace the oldest snapshot with one from the middle of the upgrade.
      let earlier = "\(file.dropLast(3))-earlier.db"
      if keepingEarlier, age != nil, access(earlier, F_OK) != 0, rename(file, earlier) != 0 {
        throw FileError(action: "rename", path: file, errno: errno)
      }
      _ = try await SnapshotSave.run(to: file, from: machine.store(on: observer.masters))
      // That of an earlier upgrade to this version would keep the new one from being set aside.
      if !keepingEarlier { unlink(earlier) }
    }
    report.snapshot = file
  }

  private mutating func restart(_ step: UpgradePlan.Step) async throws {
    StandardError.print(
      step.isUnfinished ? "waiting for \(step.name), whose restart has begun" : "restarting \(step.name)")
    let began = ContinuousClock.now
    do {
      let running = try await machine.withAPI { try await follow(step, $0) }
      guard running == report.version || step.isUnfinished else {
        throw CommandFailure("\(step.name) has restarted, but runs \(running) and not \(report.version)")
      }
    } catch {
      report.set(step.name, to: .failed)
      throw CommandFailure("\(error).\n\(report.remedy(for: step))")
    }
    report.set(step.name, to: .restarted)
    StandardError.print("\(step.name) is back after \((ContinuousClock.now - began).components.seconds) s")
  }

  /// Returns the version that the machine runs when it is back. The API may be down meanwhile.
  private func follow(_ step: UpgradePlan.Step, _ client: KubeClient) async throws -> String {
    let deadline = ContinuousClock.now + options.timeout
    let key = UpgradeAnnotations.Key.restartRequest.rawValue
    var restart = MachineRestart(ending: step.start)
    var (missing, hasStarted) = ("it has not been asked to restart", false)
    repeat {
      do {
        let found = try await observer.one(step.name, client)
        hasStarted = found.report.start != step.start
        switch restart.next(found) {
        case .request:
          try await client.annotate(node: step.name, [key: step.start])
        case .wait(let reason): missing = reason
        case .finish:
          try await client.annotate(node: step.name, [key: nil])
          return found.report.running ?? ""
        }
      } catch {
        missing = "its state cannot be read: \(error.explanation)"
      }
      try await Task.sleep(for: Self.pause)
    } while ContinuousClock.now < deadline
    // A machine that was only cut off must not restart when nobody is watching.
    if !hasStarted { try? await client.annotate(node: step.name, [key: nil]) }
    throw CommandFailure(
      "\(step.name) has not come back within \(options.timeout.components.seconds) s: \(missing)")
  }
}
