internal import KubeClient
internal import NIOCore

/// The connections of one component. Watches have their own, so that a long list doesn't delay responses.
struct ComponentClients: Sendable {
  let watches: KubeClient
  let requests: KubeClient
  /// For requests with the token of a service account. Nil if all requests use the identity of the process.
  let withoutCredentials: KubeClient?

  /// The clients for a component's work.
  init(_ options: ComponentHost.Options, on loop: any EventLoop)
    throws(KubeConfigError)
  {
    var anonymous = options.config
    (anonymous.identity, anonymous.token, anonymous.basic, anonymous.impersonation) = (nil, nil, nil, nil)
    watches = try Self.client(options.config, options, loop, limit: nil)
    requests = try Self.client(options.config, options, loop, limit: options.rateLimit)
    withoutCredentials =
      options.serviceAccounts.isEmpty
      ? nil : try Self.client(anonymous, options, loop, limit: options.rateLimit)
  }

  /// The one connection of an election, without a rate limit.
  init(
    election options: ComponentHost.Options, on loop: any EventLoop
  ) throws(KubeConfigError) {
    var options = options
    options.pingAfter = max(options.pingAfter, (options.election?.renewDeadline ?? .zero) / 2)
    var client = try Self.client(options.config, options, loop, limit: nil)
    watches = client
    // The election repeats a request after its retry period, and that one should go to another server.
    client.avoidsServerAfter = options.election.map { $0.retryPeriod * 0.8 }
    client.waitsToRetry = false
    requests = client
    withoutCredentials = nil
  }

  static func client(
    _ config: KubeConfig, _ options: ComponentHost.Options, _ loop: any EventLoop,
    limit: (rate: Double, burst: Int)?
  ) throws(KubeConfigError) -> KubeClient {
    var clientOptions = KubeClient.Options()
    clientOptions.limit = limit
    clientOptions.monitorsServers = true
    // A long Lease is for a machine that stalls, where it would only add load to start all watches again.
    let lease = Duration.seconds(options.election?.leaseDurationSeconds ?? 0)
    clientOptions.pingAfter = max(options.pingAfter, min(lease / 8, .seconds(30)))
    var client = try KubeClient(config, group: loop, options: clientOptions)
    client.userAgent = options.name
    return client
  }

  func close() {
    for client in [watches, requests, withoutCredentials] { client?.close() }
  }
}
