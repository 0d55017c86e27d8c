package import KubeObject

/// Decides on which threads one request runs.
package protocol RequestPlacement: Sendable {
  /// Sends the request's further steps to the workers. It returns on one of them.
  func move(for reason: RequestWork.Reason) async
}

/// Lets any step of a request announce work that is too long for an event loop.
///
/// Outside a request, as in the server's own writes and in simulations, these functions do nothing.
package enum RequestWork {
  package enum Reason: Sendable {
    /// The request or an object that it reads is large.
    case size
    /// The work does not follow from a size, as with patterns and expressions.
    case computation
  }

  /// The most bytes that a request decodes or encodes on an event loop.
  package static let inlineBytes = 16 << 10

  @TaskLocal package static var placement: (any RequestPlacement)?

  /// Returns on a worker, where the rest of the request runs too.
  package static func offload(for reason: Reason = .computation) async {
    await placement?.move(for: reason)
  }

  /// Offloads the request if `bytes` exceeds `inlineBytes`. Throws 504 if it has ended by its turn.
  package static func offload(ifLarge bytes: Int) async throws(APIStatus) {
    guard bytes > inlineBytes else { return }
    await offload(for: .size)
    try checkNotEnded()
  }

  /// Whether the request has timed out or lost its client.
  package static var hasEnded: Bool { Task.isCancelled && placement != nil }

  /// Throws 504.
  package static func checkNotEnded() throws(APIStatus) {
    if hasEnded { throw .timeout("the request was cancelled") }
  }
}
