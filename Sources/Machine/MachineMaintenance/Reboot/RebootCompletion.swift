internal import EtcdClient
internal import Host
internal import KubeObject
internal import Logging
internal import MachineMembership
package import MachineState
internal import MachineUpgrade
internal import Timing

/// The last step of `tern reboot` on the master that has run it, which that master's service takes after the boot.
package enum RebootCompletion {
  private static let backoff = Backoff(initial: .milliseconds(500), maximum: .seconds(5))
  /// Fewer failures are part of each boot.
  private static let failuresToWarn = 30
  private static let restoringTime = Duration.seconds(60)

  /// Returns as soon as the store shows that nothing is left to do, or when the task is cancelled.
  package static func run(on machine: Machine) async {
    guard machine.configuration.kind == .master else { return }
    var failures = 0
    while (try? await Task.sleep(for: backoff.delay(afterFailures: failures + 1))) != nil {
      do {
        guard
          try await machine.withStore({ try await unfinished(on: machine, RoundStore(client: $0)) }) != nil
        else { return }
        return try await RebootCalls.connect(from: machine, complete)
      } catch {
        failures += 1
        machine.logger.log(
          level: failures == failuresToWarn ? .warning : .debug,
          "cannot end a round of `tern reboot`, if there is one, and will try again: \(error.explanation)")
      }
    }
  }

  private static func unfinished(on machine: Machine, _ rounds: RoundStore) async throws -> RebootRound? {
    guard let round = try await rounds.read(), let entry = round[machine.configuration.name],
      entry.isUnderWay, entry.returnsAlone, entry.boot != MachinePower.bootID
    else { return nil }
    return round
  }

  private static func complete(_ calls: RebootCalls) async throws {
    let (machine, name) = (calls.machine, calls.machine.configuration.name)
    // It waits without the lock, which a repair may need.
    if let problem = try await calls.observe().healthProblem(of: name) {
      throw CommandFailure("this machine stays drained: \(problem)")
    }
    let holder = "the end of `tern reboot` on \(name)"
    // The rest is for the store's requests, and for the last attempt before the deadline.
    try await MaintenanceLock.holding(as: holder, endsWithin: restoringTime * 3 / 2, in: calls.store) { _ in
      guard var round = try await unfinished(on: machine, calls.rounds), let entry = round[name] else {
        return
      }
      try await calls.restore(entry, by: DrainDeadline(after: restoringTime, remedy: "See `tern doctor`."))
      let previous = round
      round.update(name) { $0.state = .done }
      try await calls.rounds.write(round, replacing: previous)
      machine.logger.notice("this machine is back from `tern reboot`")
    }
  }
}
