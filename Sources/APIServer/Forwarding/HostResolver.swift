internal import NIOCore
internal import NIOPosix

/// Looks up the host names of nodes.
enum HostResolver {
  /// A node chooses its name, and so how long a lookup blocks. That must not hold up the shared pool.
  private static let threads: NIOThreadPool = {
    let pool = NIOThreadPool(numberOfThreads: 4)
    pool.start()
    return pool
  }()

  static func address(of name: String) async -> String? {
    try? await threads.runIfActive { try SocketAddress.makeAddressResolvingHost(name, port: 0).ipAddress }
  }
}
