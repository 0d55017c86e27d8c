internal import Checkers
internal import Member

/// RefusesBadData: a member exits rather than use data that it must not, says why, and leaves that data in place.
extension SimulatedMember {
  /// Runs `cause`, and waits for the member to exit with an error that contains each of `phrases`.
  func expectExit(saying phrases: String..., after cause: () -> Void) throws {
    guard world.violations.isEmpty else { return }
    let (identity, generation) = (try disk.identity, disk.generation)
    var message: String?
    onExit = { message = "\($0)" }
    defer { onExit = nil }
    cause()
    Simulation.run(world, until: { message != nil })
    kill()
    // The keyspace's file is closed only after this event.
    Simulation.run(world, for: 1)
    guard let message, phrases.allSatisfy({ message.firstRange(of: $0) != nil }) else {
      return world.violated(
        "RefusesBadData", "\(name) should exit with \(phrases), but: \(message ?? "it runs")")
    }
    if try disk.identity != identity || disk.generation != generation {
      world.violated("RefusesBadData", "\(name) changed its identity or its log before it exited: \(message)")
    }
  }

  /// Starts it on an intact directory that only its peers can tell from the right one.
  func expectRejection() {
    var error: (any Error)?
    onExit = { error = $0 }
    defer { onExit = nil }
    start()
    Simulation.run(world, until: { error != nil || member?.hasCaughtUp == true })
    let message = error.map { "\($0)" } ?? "it runs"
    if message.hasPrefix("member \(name) was rejected") { return world.coverage.reach(.directoryRejected) }
    world.violated("RefusesBadData", "the peers should reject the directory of \(name), but: \(message)")
  }
}
