import Console
import EtcdAPI
package import EtcdClient
import Host
import NIOCore
import NIOPosix
package import StoreConfiguration

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif
#if canImport(Glibc)
  import Glibc
#endif

/// `tern failover`: injects faults into a cluster's leader while clients write, then verifies their writes.
package struct FailoverRun: Sendable {
  /// Within which a leader must be found again and writes come through.
  static let timeout: TimeAmount = .seconds(30)
  static let writers = 6

  var faults: [Fault]
  var rounds: Int
  /// Where to save what the members log during the run.
  var logDirectory: String?
  let log: @Sendable (String) -> Void
  /// It makes the current round the last.
  private let interruption: Interruption

  /// `log` receives a line for each round.
  package init(
    faults: [Fault], rounds: Int, logDirectory: String?, interruption: Interruption,
    log: @escaping @Sendable (String) -> Void
  ) {
    self.faults = faults
    self.rounds = rounds
    self.logDirectory = logDirectory
    self.interruption = interruption
    self.log = log
  }

  /// Tests a Tern cluster that is running.
  package func testTern(_ cluster: ClusterSelection, store: StoreAccess) async throws -> FailoverReport {
    var target = try TernTarget(cluster, store: store)
    try await target.prepare(for: faults, log: log)
    return try await runSavingLogs(&target)
  }

  /// Tests a temporary etcd cluster. Without `executable`, it uses the etcd in PATH.
  package func testEtcd(executable: String?) async throws -> FailoverReport {
    var target = try EtcdTarget(executable: executable)
    defer { target.remove() }
    interruption.beforeForcedExit { [target] in target.remove() }
    return try await runSavingLogs(&target)
  }

  /// The logs are saved even if the run fails.
  private func runSavingLogs(_ target: inout some TargetCluster) async throws -> FailoverReport {
    let logs = try logDirectory.map { try MemberLogs(of: target, into: $0) }
    defer {
      for problem in logs?.save() ?? [] { Message.printError(problem) }
    }
    return try await run(&target)
  }

  private func run(_ target: inout some TargetCluster) async throws -> FailoverReport {
    let store = target.store
    try target.checkMembers(are: await Leadership.stable(in: store).names.values.sorted())
    let prefix = "failover/\(UInt64.random(in: .min ... .max))/"
    let pings = target.allowsFrequentPings
    let eventLoop = MultiThreadedEventLoopGroup.singleton.next()
    let writers = try await eventLoop.submit {
      let writers = RegisterWriters(
        count: Self.writers, store: store, prefix: prefix, pings: pings, on: eventLoop)
      writers.start()
      return NIOLoopBound(writers, eventLoop: eventLoop)
    }.get()
    let kinds = faults.map { "\(rounds) × \($0.title)" }.joined(separator: ", ")
    log("\(target.title): \(kinds) of the leader")
    log("\(Self.writers) clients write. Times are from the signal; in the gap no write succeeds.")
    log("\n" + FailoverReport.Round.heading)
    var done: [FailoverReport.Round] = []
    for fault in faults {
      for _ in 0..<rounds where !interruption.isRequested {
        let round = try await self.round(fault, &target, writers, eventLoop)
        done.append(round)
        log(round.line(done.count))
      }
    }
    _ = try await Leadership.stable(in: store)
    let registers = try await eventLoop.flatSubmit { writers.value.stop() }.get()
    let (acknowledged, failed, outOfOrder) = try await eventLoop.submit {
      (writers.value.acknowledged, writers.value.failed, writers.value.outOfOrder)
    }.get()
    let lost = try await missing(registers, store, prefix)
    return FailoverReport(
      cluster: target.title, rounds: done, acknowledged: acknowledged, failed: failed, lost: lost,
      outOfOrder: outOfOrder)
  }

  private func round(
    _ fault: Fault, _ target: inout some TargetCluster, _ writers: NIOLoopBound<RegisterWriters>,
    _ eventLoop: any EventLoop
  ) async throws -> FailoverReport.Round {
    let leadership = try await localLeadership(of: target)
    try await eventLoop.submit { writers.value.leaveLastFault() }.get()
    let deadline = NIODeadline.now() + Self.timeout
    while NIODeadline.now() < deadline {
      if try await eventLoop.submit({ writers.value.isFreeOfLastFault }).get() { break }
      try await Task.sleep(for: .milliseconds(10))
    }
    // Not always at the same point of a heartbeat.
    try await Task.sleep(for: .milliseconds(Int.random(in: 300...600)))
    let leader = leadership.leaderName
    guard let process = target.process(of: leader) else {
      throw CommandFailure("cannot find the process of the leader, member \(leader), on this machine")
    }
    let survivors = target.members.filter { $0.name != leader }.map(\.endpoint)
    let observer = ElectionObserver(
      survivors: target.store.to(survivors), formerLeader: leadership.leader, formerTerm: leadership.term)
    // The records of other hosts are by other clocks.
    let hasRecords = await observer.canReadRecords() && target.remoteMembers.isEmpty
    let freezeGuard = fault == .stop ? try FreezeGuard(for: [process]) : nil
    defer { freezeGuard?.end() }
    async let polled =
      hasRecords ? ElectionObserver.Observation() : observer.watch(until: .now() + Self.timeout)
    // An observer that polls connects first, so that its handshakes do not compete with the election.
    try await Task.sleep(for: .milliseconds(50))
    let time = CurrentTime.rfc3339()
    let began = try await eventLoop.submit {
      writers.value.injectFault { _ = kill(process, fault.signal) }
    }.get()
    var effect = try await waitForFirstWrite(writers, eventLoop, until: began + Self.timeout)
    var observation = await polled
    // Trouble that comes a little later is the fault's, too.
    try await Task.sleep(for: .milliseconds(300))
    effect = try await eventLoop.submit { writers.value.observe() }.get() ?? effect
    if hasRecords { observation = await observer.readRecords(until: began + Self.timeout) }
    try await repair(fault, process, leader, &target)

    func milliseconds(_ time: NIODeadline?) -> Double? { time.map { Double(($0 - began).nanoseconds) / 1e6 } }
    return FailoverReport.Round(
      fault: fault, began: time, leader: leader, suspected: milliseconds(observation.suspected),
      elected: milliseconds(observation.elected),
      newLeader: observation.leader.flatMap { leadership.names[$0] },
      firstWrite: milliseconds(effect?.firstWrite),
      longestSilence: Double((effect?.longestSilence ?? .zero).nanoseconds) / 1e6,
      failures: effect?.failures ?? [])
  }

  /// Waits for a leader, and has one on another host hand over to a member on this one.
  private func localLeadership(of target: some TargetCluster) async throws -> Leadership {
    let leadership = try await Leadership.stable(in: target.store)
    guard target.remoteMembers.contains(leadership.leaderName),
      let local = target.members.first(where: { !target.remoteMembers.contains($0.name) })
    else { return leadership }
    try await leadership.transfer(to: local.name, in: target.store)
    return try await Leadership.stable(in: target.store)
  }

  /// Waits for the first write after the fault.
  private func waitForFirstWrite(
    _ writers: NIOLoopBound<RegisterWriters>, _ eventLoop: any EventLoop, until end: NIODeadline
  ) async throws -> RegisterWriters.Observation? {
    while true {
      let observation = try await eventLoop.submit { writers.value.observe() }.get()
      if observation?.firstWrite != nil || NIODeadline.now() >= end { return observation }
      try await Task.sleep(for: .milliseconds(5))
    }
  }

  private func repair(
    _ fault: Fault, _ process: Int32, _ member: String, _ target: inout some TargetCluster
  ) async throws {
    if fault == .stop {
      _ = kill(process, SIGCONT)
      return
    }
    let end = NIODeadline.now() + Self.timeout
    while target.process(of: member) != nil {
      if NIODeadline.now() >= end {
        throw CommandFailure(
          "\(member) (process \(process)) did not exit after \(fault.title); see its log")
      }
      try await Task.sleep(for: .milliseconds(10))
    }
    try target.restart(member)
  }

  private func missing(_ registers: [Register], _ store: StoreAccess, _ prefix: String) async throws
    -> [String]
  {
    let client = try await EtcdClient.make(endpoints: store.endpoints, options: store.options)
    var lost: [String] = []
    for register in registers {
      let found = try await client.get(Data(register.key.utf8))
      let place = found.map { (value: String(decoding: $0.value, as: UTF8.self), revision: $0.modRevision) }
      if case .lost(let what) = register.verdict(found: place) { lost.append(what) }
    }
    if lost.isEmpty {
      _ = try await client.delete(Data(prefix.utf8), rangeEnd: KeySpan.end(ofPrefix: Data(prefix.utf8)))
    }
    await client.shutdown()
    return lost
  }
}
