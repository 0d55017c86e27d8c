/// Tells a slow webhook from a dead one. While a response is late, a second connection to the same address is opened
/// and closed. A paused process or a lost machine completes no TLS handshake.
package struct ConnectionCheck: Sendable {
  let delay: Duration
  package let onSuccess: @Sendable () -> Void

  package init(after delay: Duration, onSuccess: @escaping @Sendable () -> Void) {
    self.delay = delay
    self.onSuccess = onSuccess
  }
}
