internal import Host
internal import NIOCore
internal import Timing

/// Looks up the host names of nodes.
///
/// A node chooses its name, and so how long a lookup blocks, and getaddrinfo(3) cannot be cancelled. So each name
/// gets one thread, which all its callers share, and a slow name delays no other.
actor HostResolver {
  static let shared = HostResolver { try? SocketAddress.makeAddressResolvingHost($0, port: 0).ipAddress }

  private let timeout: Duration
  private let maxLookups: Int
  private let lookUp: @Sendable (String) -> String?
  /// The callers of each lookup that is running.
  private var waiters: [String: [AsyncStream<String>.Continuation]] = [:]

  /// `lookUp` may block.
  init(
    timeout: Duration = .seconds(10), maxLookups: Int = 256, lookUp: @escaping @Sendable (String) -> String?
  ) {
    self.timeout = timeout
    self.maxLookups = maxLookups
    self.lookUp = lookUp
  }

  /// Returns nil if the name is unknown, the lookup times out, or too many other names are being looked up.
  func address(of name: String) async -> String? {
    if waiters[name] == nil {
      guard waiters.count < maxLookups else { return nil }
      Task { [lookUp] in finish(name, with: try? await BlockingThread.run { lookUp(name) }) }
    }
    let (result, waiter) = AsyncStream<String>.makeStream()
    waiters[name, default: []].append(waiter)
    return try? await withTimeout(timeout, throwing: CancellationError()) { await result.first { _ in true } }
  }

  private func finish(_ name: String, with address: String?) {
    for waiter in waiters.removeValue(forKey: name) ?? [] {
      if let address { waiter.yield(address) }
      waiter.finish()
    }
  }
}
