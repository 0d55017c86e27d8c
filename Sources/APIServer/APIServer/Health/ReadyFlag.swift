internal import Synchronization

/// A check of `/readyz` that holds once something has happened.
final class ReadyFlag: Sendable {
  private let reason: Mutex<String?>

  init(_ health: HealthChecks, _ name: String) {
    reason = Mutex("not finished")
    health.add(.init(name, .readiness) { [self] in reason.withLock { $0 } })
  }

  func set() { reason.withLock { $0 = nil } }
}
