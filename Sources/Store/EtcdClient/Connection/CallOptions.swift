internal import Synchronization

/// What one unary call wants besides its client's options.
package struct CallOptions: Sendable {
  /// Whether a write fails with an unknown outcome when it makes no progress at an avoided member. That is for a
  /// caller who can find the outcome out elsewhere. Other writes wait until their connection is cut.
  package var isImpatient: Bool
  package var cancellation: CallCancellation?

  package init(isImpatient: Bool = false, cancellation: CallCancellation? = nil) {
    self.isImpatient = isImpatient
    self.cancellation = cancellation
  }
}

/// Stops a call's further tries, from any thread. A try that is under way still gets its response.
package final class CallCancellation: Sendable {
  private let flag = Atomic(false)

  package init() {}

  package func cancel() { flag.store(true, ordering: .relaxed) }
  var isCancelled: Bool { flag.load(ordering: .relaxed) }
}
