internal import Keyspace
internal import Member
internal import NIOCore

/// Stops a member as SIGTERM does: it hands its leadership over, fails the requests that wait, and finishes its work.
///
/// CleanStop: unless its disk is faulty, it leaves a checkpoint of all that it has applied, and a check of its
/// directory finds nothing.
struct Termination {
  unowned let host: SimulatedMember

  /// Calls `ended` when the process has gone, unless another fault ends it first.
  func start(ended: @escaping () -> Void) {
    host.world.tell(host.name, "is asked to stop")
    let next = Unchecked { stop(ended) }
    step { $0.handOver(timeout: .seconds(3)) { next.value() } }
  }

  private func stop(_ ended: @escaping () -> Void) {
    // The run's last phase expects every member to stay up.
    guard !host.world.nemesis.isStopped else { return }
    host.member?.stopLoop()
    step { member in
      member.stopWorkers()
      let (applied, isFit) = (member.keyspace.position, host.mayFail.isEmpty && !member.lacksSpace)
      host.kill()
      // The keyspace's file is closed only after this event.
      if isFit { host.world.timeline.plan(after: 0) { check(holds: applied) } }
      ended()
    }
  }

  private func check(holds applied: StorePosition) {
    host.world.coverage.reach(.stoppedCleanly)
    do {
      let revision = try DataCheck.run(directory: host.disk.directory).revision
      guard revision != applied.revision else { return }
      host.world.violated("CleanStop", "\(host.name) left revision \(revision) of \(applied.revision)")
    } catch {
      host.world.violated("CleanStop", "\(host.name) left data that fails its check: \(error)")
    }
  }

  private func step(_ body: @escaping (Member) -> Void) {
    host.world.timeline.plan(after: 0, for: host.process) { host.member.map(body) }
  }
}
