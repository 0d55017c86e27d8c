import CScheduling
import ConnectionReset
package import EtcdClient
package import FailureDetection
import Host
import KubeObject
package import LoadBalancer
package import Logging
import NIOCore
import NIOPosix
import Sockets

/// An address that moves between the machines of several load balancers. See `AddressElection`.
package enum FloatingAddress {
  package struct Options: Sendable {
    /// The balancers' TCP port on the floating address.
    package var port: Int
    /// Their UDP port on their own addresses.
    package var electionPort: Int
    package var store: StoreAccess
    package var bounds: FailureDetector.Bounds

    package init(port: Int, electionPort: Int? = nil, store: StoreAccess, bounds: FailureDetector.Bounds) {
      self.port = port
      self.electionPort = electionPort ?? port
      self.store = store
      self.bounds = bounds
    }
  }

  /// Takes part in the election until the task is cancelled, and then hands the address over.
  package static func run(
    _ options: Options, on link: FloatingLink, for balancer: LoadBalancer, logger: Logger
  )
    async throws
  {
    // The balancer has its port, so it is the only one on this machine.
    try link.removeLeftover()
    // It has a thread of its own, so that a holder that is busy with clients is not taken for dead.
    let loop = MultiThreadedEventLoopGroup(numberOfThreads: 1).next()
    loop.joinHeartbeat()
    let completion = loop.makePromise(of: Void.self)
    var logger = logger
    logger[metadataKey: "address"] = "\(link.address.text)"
    let keeper = try await loop.submit { [logger] in
      _ = tern_run_soon()
      let keeper = AddressKeeper(
        options, link: link, balancer: balancer, logger: logger, completion: completion)
      return NIOLoopBound(keeper, eventLoop: loop)
    }.get()
    balancer.observeClients { address, isOpen in
      guard let client = TCPConnection.Endpoint(address) else { return }
      loop.execute { keeper.value.clientChanged(client, isOpen: isOpen) }
    }
    do {
      _ = try await DatagramBootstrap(group: loop)
        .channelOption(.recvAllocator, value: FixedSizeRecvByteBufferAllocator(capacity: 64 << 10))
        .channelOption(.socketOption(.so_rcvbuf), value: 1 << 20)
        .channelInitializer { channel in
          loop.makeCompletedFuture { try channel.pipeline.syncOperations.addHandler(keeper.value) }
        }
        .bind(host: link.own.text, port: options.electionPort).get()
    } catch {
      let cause = BindError(error, host: link.own.text, port: options.electionPort)
      completion.fail(CommandFailure("cannot listen for the other balancers over UDP: \(cause)"))
    }
    try await withTaskCancellationHandler {
      try await completion.futureResult.get()
    } onCancel: {
      loop.execute { keeper.value.handle(.stop) }
    }
  }
}
