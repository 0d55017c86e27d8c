/// Shares a node's pulls among namespaces, and keeps those that have stalled from blocking the others.
///
/// CRI shows no progress, and neither containerd 1.6 nor CRI-O by default gives up a pull. A stalled pull therefore
/// looks like that of a large image: both make way after a while, and each that times out gets longer the next time.
actor PullQueue {
  private static let maxTimeoutFactor = 16
  private static let maxRememberedImages = 1000

  private let node: ConcurrencyLimit
  /// The replicas of one workload must not use up the share of their namespace.
  private let sameImage = ConcurrencyLimit(perOwner: 2)
  private let firstTimeout: Duration
  private var timeouts: [String: Duration] = [:]

  init(maxParallel: Int, slowAfter: Duration = .seconds(30), firstTimeout: Duration = .seconds(1800)) {
    node = ConcurrencyLimit(total: maxParallel, perOwner: 2 * maxParallel, slowAfter: slowAfter)
    self.firstTimeout = firstTimeout
  }

  /// Runs `pull` when it is its turn. Throws `TimeoutError` if it then takes too long.
  func run<Value: Sendable>(
    image: String, namespace: String, _ pull: @escaping @Sendable () async throws -> Value
  ) async throws -> Value {
    let timeout: Duration? = timeouts[image] ?? firstTimeout
    do {
      return try await sameImage.run(for: "\(namespace) \(image)") { [node] in
        try await node.run(for: namespace) { try await withTimeout(timeout, pull) }
      }
    } catch let error as TimeoutError {
      if timeouts.count >= Self.maxRememberedImages { timeouts = [:] }
      timeouts[image] = min(error.timeout * 2, firstTimeout * Self.maxTimeoutFactor)
      throw error
    }
  }
}
