import Host
import Member
import Raft
import Synchronization

/// Verifies snapshots received from a peer before they are installed, one at a time.
final class SnapshotVerifier: Sendable {
  struct Rejection: Error, CustomStringConvertible {
    var description: String
  }

  private struct State {
    var check: CheckProcess?
    var isCancelled = false
  }

  private let state = Mutex(State())

  /// Uses a child process, because a peer's corrupt pages could crash this one.
  func inspect(_ path: String) throws -> LogPosition {
    let check = CheckProcess()
    let isCancelled = state.withLock { state in
      state.check = check
      return state.isCancelled
    }
    guard !isCancelled else { throw SnapshotGivenUp(reason: "this member is stopping") }
    defer { state.withLock { $0.check = nil } }
    let outcome = try check.run(["--snapshot", path])
    guard !state.withLock(\.isCancelled) else { throw SnapshotGivenUp(reason: "this member is stopping") }
    guard outcome.termination == .code(0) else {
      let termination = outcome.termination == .code(1) ? "" : "the snapshot check \(outcome.termination) "
      throw Rejection(description: termination + outcome.output)
    }
    let numbers = outcome.output.split(separator: " ").compactMap { UInt64($0) }
    guard numbers.count == 2 else {
      throw Rejection(description: "unexpected output from the snapshot check: \(outcome.output)")
    }
    return LogPosition(index: numbers[0], term: numbers[1])
  }

  /// Cancels the running check and all later ones, since a large snapshot would delay shutdown.
  func cancel() {
    state.withLock { state in
      state.isCancelled = true
      state.check?.cancel()
    }
  }
}
