internal import EtcdClient
internal import Host
internal import HostNetworking
internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import MachineMembership
package import MachineState
internal import MachineUpgrade

/// `tern reboot`: drains, reboots and restores machines, one at a time.
///
/// Its progress is the `RebootRound`, which it stores before each step. So it can be killed, and run again on any master.
package struct ClusterReboot {
  package struct Options: Sendable {
    /// Empty for all machines.
    package var names: Set<String> = []
    package var skipped: Set<String> = []
    package var isDryRun = false
    package var isForced = false
    /// For each drain, and for each machine to come back.
    package var timeout = Duration.seconds(600)

    package init() {}
  }

  /// How long machines have at first to respond, and to be healthy.
  private static let checkTime = Duration.seconds(30)

  private let calls: RebootCalls
  private let options: Options
  private var round: RebootRound
  private var report = RebootReport()
  private var leader: String?
  /// What this command has last read from the store, or written there.
  private var stored: RebootRound?

  private var hasBegun: Bool { stored != nil }
  private var own: String { calls.machine.configuration.name }
  private var entries: [RebootRound.Entry] { round.ordered(own: own, leader: leader) }

  /// Once the machines are known, a failure is not thrown, but is the report's `error`.
  package static func run(on machine: Machine, _ options: Options) async throws -> RebootReport {
    StandardError.print("Checking the cluster")
    return try await connect(from: machine) { calls in
      let found = try await calls.rounds.read()
      guard !options.isDryRun else { return try await ClusterReboot(calls, options, found).run(holding: nil) }
      return try await holdingLock(calls) { lock in
        let current = try await calls.rounds.read()
        // The service of the last machine had the lock. The caller has meant that round, and no new one.
        if current == nil, let found {
          return try await report(ofEnded: found, calls)
        }
        return try await ClusterReboot(calls, options, current).run(holding: lock)
      }
    }
  }

  private static func report(ofEnded round: RebootRound, _ calls: RebootCalls) async throws -> RebootReport {
    var report = RebootReport(result: "The unfinished round has ended meanwhile. No new one was begun.")
    let (facts, _) = try await calls.survey([], for: checkTime) { _ in [] }
    var ended = round
    for entry in round.entries where entry.isOpen {
      ended.update(entry.name) { $0.state = facts.hasRebooted(entry) ? .done : .skipped }
    }
    report.list(ended.entries.sorted { $0.name < $1.name })
    return report
  }

  /// Gives the unfinished round up.
  package static func abort(on machine: Machine, _ options: Options) async throws -> RebootReport {
    try await connect(from: machine) { calls in
      try await holdingLock(calls) { _ in
        var report = RebootReport(result: "The round is given up.")
        do {
          guard let round = try await calls.rounds.read() else {
            return RebootReport(result: "No round of reboots is unfinished.")
          }
          var reboot = ClusterReboot(calls, options, round)
          for entry in round.entries where entry.isUnderWay { try await reboot.putBack(entry, as: .skipped) }
          report.warnings = reboot.report.warnings
        } catch let failure as CommandFailure where failure.status == .unreadable {
          report.warnings = ["one of its machines may still be drained. `tern doctor` names it"]
        }
        try await calls.rounds.remove()
        return report
      }
    }
  }

  private static func connect(from machine: Machine, _ body: (RebootCalls) async throws -> RebootReport)
    async throws -> RebootReport
  {
    do { return try await RebootCalls.connect(from: machine, body) } catch let failure as CallFailure {
      throw CommandFailure("the store has no quorum, or cannot be reached: \(failure). See `tern status`.")
    } catch let status as APIStatus {
      throw CommandFailure("cannot use the API: \(status.message). See `tern doctor`.")
    }
  }

  private static func holdingLock(
    _ calls: RebootCalls, _ body: (MaintenanceLock) async throws -> RebootReport
  )
    async throws -> RebootReport
  {
    try await MaintenanceLock.holding(
      as: "`tern reboot` on \(calls.machine.configuration.name)", in: calls.store, body)
  }

  private init(_ calls: RebootCalls, _ options: Options, _ unfinished: RebootRound?) {
    (self.calls, self.options, stored) = (calls, options, unfinished)
    round = unfinished ?? RebootRound(names: options.names.sorted(), entries: [])
  }

  /// Without a lock it only checks.
  private func run(holding lock: MaintenanceLock?) async throws -> RebootReport {
    var reboot = self
    try await reboot.selectMachines()
    do {
      if let lock { try await reboot.carryOut(holding: lock) } else { try await reboot.checkAll() }
    } catch {
      let stop = reboot.hasBegun && lock != nil ? "\n" + reboot.remedy : "\nNothing was changed."
      let isTakenOver = (error as? CommandFailure)?.status == .busy
      reboot.report.error = error.explanation + (isTakenOver ? "" : stop)
    }
    reboot.report.list(reboot.entries)
    return reboot.report
  }

  private var remedy: String {
    let current = round.entries.first(where: \.isUnderWay)?.name
    return "The round has stopped" + (current.map { " at \($0), which stays out of use" } ?? "")
      + ". To go on, run `\(round.command)` again" + (current.map { ", or add `--skip \($0)`" } ?? "")
      + ". To give it up, run `tern reboot --abort`."
  }

  // MARK: - Before the first step

  private mutating func selectMachines() async throws {
    guard round.names == options.names.sorted() else {
      throw CommandFailure(
        "the round of `\(round.command)` is unfinished. Run that again to go on, or give it up with "
          + "`tern reboot --abort`.")
    }
    let (facts, _) = try await calls.survey([], for: Self.checkTime) { _ in [] }
    let known = facts.names.union(round.entries.map(\.name))
    if let name = options.names.union(options.skipped).subtracting(known).min() {
      throw CommandFailure("the cluster has no machine \(name). `kubectl get nodes` lists the names.")
    }
    leader = facts.leader
    if hasBegun {
      StandardError.print("Going on with the unfinished round")
      round.entries.removeAll { !facts.names.contains($0.name) }
    } else {
      round.entries = (options.names.isEmpty ? facts.names : options.names).map {
        RebootRound.Entry(name: $0, isMaster: facts.isMaster($0), boot: "")
      }
    }
    for name in options.skipped { round.update(name) { if !$0.isUnderWay { $0.state = .skipped } } }
  }

  /// Throws unless all pending machines could be rebooted. A new round learns their boots here.
  private mutating func checkAll() async throws {
    let names = entries.filter { $0.state == .pending }.map(\.name)
    // That one is checked when it is back, and the quorum then.
    let current = round.entries.first(where: \.isUnderWay)?.name
    var others = round
    others.entries.removeAll(where: \.isUnderWay)
    let (facts, found) = try await calls.survey(names, for: Self.checkTime) { [options] facts in
      facts.problems(rebooting: names, in: others, isForced: options.isForced)
        .filter { current == nil || $0.kind != .quorum }
    }
    var problems = found
    // Its pods may go to a machine that the round brings back.
    for name in names where !options.isForced && current == nil {
      let pods = try await NodeDrain(name: name, client: calls.client).pods()
      problems += DrainPlan(name: name, nodes: facts.nodes, pods: pods).podObjections.map {
        RebootFacts.Problem(machine: name, kind: .pods, message: $0)
      }
    }
    try refuse(problems)
    leader = facts.leader
    guard !hasBegun else { return }
    for name in names { round.update(name) { $0.boot = facts.node(name)?.powerReport?.boot ?? "" } }
  }

  private mutating func refuse(_ problems: [RebootFacts.Problem]) throws {
    report.problems = problems
    guard problems.isEmpty else { throw CommandFailure(report.refusal) }
  }

  // MARK: - The steps

  private mutating func carryOut(holding lock: MaintenanceLock) async throws {
    if let entry = round.entries.first(where: \.isUnderWay) {
      if options.skipped.contains(entry.name) {
        try await putBack(entry, as: .skipped)
      } else if entry.name == own, round.entries.count(where: \.isOpen) > 1,
        MachinePower.bootID == entry.boot
      {
        // Another master has begun with this one, whose reboot would now end the command too early.
        try await putBack(entry, as: .pending)
      } else if entry.name != own || MachinePower.bootID != entry.boot {
        try await reboot(entry, holding: lock)
      }
    }
    try await checkAll()
    try await save()
    while let entry = entries.first(where: \.isOpen) {
      try await reboot(entry, holding: lock)
      guard round[entry.name]?.isOpen == true else { continue }
      report.result =
        "\(own) reboots now. It returns to use by itself, which ends the round. `tern doctor` shows if it has not."
      return
    }
    report.result = "The round is finished."
  }

  /// Returns with the entry still open only if it is this machine's.
  private mutating func reboot(_ entry: RebootRound.Entry, holding lock: MaintenanceLock) async throws {
    let (name, began) = (entry.name, ContinuousClock.now)
    if let facts = try await check(entry) {
      try await drain(entry, facts, holding: lock)
      // The drain may have taken long, and a ticket is valid for a minute.
      if let facts = try await check(entry) { try await request(entry, facts, holding: lock) }
    }
    if name == own, MachinePower.bootID == entry.boot { return try await awaitOwnReboot(entry) }
    try await awaitReturn(of: entry)
    // With two masters, it has expired.
    try await lock.confirm()
    try await save()
    try await calls.restore(round[name] ?? entry, by: deadline(for: name))
    try await save(name) { $0.state = .done }
    StandardError.print("\(name) is back after \((ContinuousClock.now - began).components.seconds) s")
  }

  /// Throws unless the machine may be rebooted now. Returns nil if its boot has ended already, or is about to.
  private mutating func check(_ entry: RebootRound.Entry) async throws -> RebootFacts? {
    let name = entry.name
    let wasRequested = round[name]?.state == .rebooting
    func needsRequest(_ facts: RebootFacts) -> Bool {
      !facts.hasRebooted(entry) && !(wasRequested && facts.isGoingDown(name))
    }
    // Nobody may be there to run the command again after a passing fault.
    let limit = max(options.timeout, Self.checkTime)
    let (facts, problems) = try await calls.survey([name], for: limit) { [round, options] facts in
      needsRequest(facts) ? facts.problems(rebooting: [name], in: round, isForced: options.isForced) : []
    }
    try refuse(problems)
    leader = facts.leader
    return needsRequest(facts) ? facts : nil
  }

  private mutating func drain(_ entry: RebootRound.Entry, _ facts: RebootFacts, holding lock: MaintenanceLock)
    async throws
  {
    try await lock.confirm()
    let use = facts.node(entry.name).map { MachineUse($0, in: facts.masters.settings) }
    try await save(entry.name) { ($0.state, $0.use) = (.draining, $0.use ?? use) }
    var drain = MachineDrain(of: entry.name, on: calls.machine, timeout: options.timeout)
    drain.enclosingRemedy = "\(entry.name) was not rebooted."
    let warnings = try await drain.drain(isForced: options.isForced).warnings
    for warning in warnings { StandardError.print("  warning: \(warning)") }
  }

  private mutating func request(
    _ entry: RebootRound.Entry, _ facts: RebootFacts, holding lock: MaintenanceLock
  )
    async throws
  {
    let name = entry.name
    guard let found = facts.node(name)?.powerReport else { preconditionFailure("the check needs a report") }
    try await lock.confirm()
    try await save(name) { [own] in ($0.state, $0.returnsAlone) = (.rebooting, name == own) }
    StandardError.print("Rebooting \(name)")
    let request = PowerRequest(.reboot, answering: found)
    try await Retry.run("the API", timeout: Self.checkTime) { [calls] in
      try await calls.client.annotate(node: name, [PowerKey.request: request.text])
    }
  }

  private mutating func awaitOwnReboot(_ entry: RebootRound.Entry) async throws {
    if round[own]?.returnsAlone != true { try await save(own) { $0.returnsAlone = true } }
    let node = NodeDrain(name: own, client: calls.client)
    try await Retry.run("this machine's service", timeout: Self.checkTime) {
      let found = try await node.read().powerReport
      guard found?.progress == nil else { return }
      throw CommandFailure(found?.failure ?? "it has not accepted the request")
    }
  }

  private func awaitReturn(of entry: RebootRound.Entry) async throws {
    let name = entry.name
    let end = ContinuousClock.now + options.timeout
    var failure: String?
    try await deadline(for: name).run("Waiting for \(name)") {
      // While a master is off, each look at the masters would wait for it.
      let found = try await NodeDrain(name: name, client: calls.client).read().powerReport
      guard found?.boot == entry.boot else { return [] }
      failure = found?.failure
      guard failure == nil else { return [] }
      return [found?.progress == nil ? "it has not accepted the request yet" : "it has not booted again yet"]
    }
    if let failure { throw CommandFailure("\(name) cannot reboot: \(failure).") }
    // A full disk is a failure here too: the next machine may meet the same.
    let (_, problems) = try await calls.survey([name], for: max(end - .now, Self.checkTime)) { facts in
      [facts.problem(of: name)].compactMap(\.self)
    }
    guard let problem = problems.first else { return }
    throw CommandFailure("\(name) has booted, but \(problem.message). See `tern doctor` there.")
  }

  /// Takes the round's hands off the machine that is under way. It returns to use if it works.
  private mutating func putBack(_ entry: RebootRound.Entry, as state: RebootRound.State) async throws {
    let name = entry.name
    if try await calls.observe().node(name) != nil {
      try await calls.client.annotate(node: name, [PowerKey.request: nil])
      // A response shows that the machine has seen the withdrawal, or else has accepted the request.
      let (facts, problems) = try await calls.survey([name], for: Self.checkTime) { facts in
        facts.isGoingDown(name) ? [] : [facts.problem(of: name)].compactMap(\.self).filter(\.mayPass)
      }
      if let problem = problems.first?.message ?? facts.healthProblem(of: name) {
        guard state == .skipped else { throw CommandFailure("\(name) cannot return to use: \(problem).") }
        report.warnings.append(
          "\(name) stays drained: \(problem). Run `tern undrain \(name)` when it is repaired")
      } else {
        try await calls.restore(entry, by: deadline(for: name))
      }
    }
    try await save(name) { ($0.state, $0.use, $0.returnsAlone) = (state, nil, false) }
  }

  private func deadline(for name: String) -> DrainDeadline {
    DrainDeadline(after: options.timeout, remedy: "See the console of \(name), or `tern doctor` there.")
  }

  private mutating func save(_ name: String, _ change: (inout RebootRound.Entry) -> Void) async throws {
    round.update(name, change)
    try await save()
  }

  /// Without a change, it confirms that the round is still this command's.
  private mutating func save() async throws {
    try await calls.rounds.write(round, replacing: stored)
    stored = round.isFinished ? nil : round
  }
}
