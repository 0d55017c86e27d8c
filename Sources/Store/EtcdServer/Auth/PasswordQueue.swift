import NIOCore
import NIOPosix
import StoreAuthentication
import StoreAuthorization
import Synchronization

/// Bounds the work on passwords, which clients can cause without credentials.
final class PasswordQueue: Sendable {
  let throttle = Mutex(LoginThrottle())
  private let waiting = Atomic(0)

  /// Runs `work` on the pool, and `then` on the call's event loop. Work whose call has run out of time meanwhile is
  /// skipped, so that a queue of abandoned logins drains at once.
  func run<Value: Sendable>(
    for call: UnaryCall, _ work: @escaping @Sendable () -> Value,
    then: @escaping @Sendable (UnaryCall, Value) -> Void
  ) {
    guard waiting.add(1, ordering: .relaxed).oldValue < call.context.limits.maxWaitingPasswords else {
      waiting.subtract(1, ordering: .relaxed)
      return call.fail(EtcdError.tooManyRequests)
    }
    let (loop, bound) = (call.eventLoop, NIOLoopBound(call, eventLoop: call.eventLoop))
    let deadline = call.deadline ?? .distantFuture
    call.context.pools.passwords.submit { state in
      let isActive = if case .active = state { true } else { false }
      let value = isActive && loop.now < deadline ? work() : nil
      self.waiting.subtract(1, ordering: .relaxed)
      loop.execute {
        guard let value else { return bound.value.fail(isActive ? EtcdError.timedOut : EtcdError.stopped) }
        then(bound.value, value)
      }
    }
  }
}
