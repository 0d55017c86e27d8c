package import EtcdClient
import HTTP2
import NIOCore

extension StoreAccess {
  /// The options of a client that writes through all members in turn. With `pings` it leaves a silent one
  /// within a quarter of a second.
  package func options(ofWriter index: Int, pings: Bool) -> ClientOptions {
    var options = options
    options.strategy = .roundRobin
    options.firstEndpoint = index
    options.seed = UInt64(index)
    options.retries.maxTries = 1_000
    if pings {
      // A member that was stopped keeps its connections open.
      options.limits.keepaliveInterval = .milliseconds(100)
      options.limits.keepaliveTimeout = .milliseconds(150)
    }
    return options
  }
}
