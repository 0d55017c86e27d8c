import EtcdAPI
package import HTTP2
import Keyspace
package import Logging
package import Member
package import MetricTypes
package import NIOCore
package import StoreAuthentication
import StoreAuthorization

/// The service table: every method of etcd's API, who may call it, and what handles it.
package final class Services: CallRouter {
  package let context: ServiceContext
  /// By the length of their path, which few share; comparing those is quicker than hashing.
  private let routes: [[(path: String, route: Route, counters: MethodCounters)]]
  let watches: WatchHub
  private let monitorLoop: any EventLoop
  /// Learns of each call that one service makes to another, so that a simulated crash can free those under way.
  let onInnerCall: (@Sendable (InProcessCall) -> Void)?

  /// `loops` are the event loops on which calls will come.
  package init(
    member: any ServingMember, loops: any EventLoopGroup, limits: ServiceLimits = ServiceLimits(),
    logger: Logger, version: String = "3.7.0", pools: WorkerPools,
    registry: MetricsRegistry = MetricsRegistry(), authenticator: StoreAuthenticator = StoreAuthenticator(),
    onInnerCall: (@Sendable (InProcessCall) -> Void)? = nil
  ) {
    let metrics = ServerMetrics(registry)
    let context = ServiceContext(
      member: member, limits: limits, metrics: metrics, logger: logger, version: version, pools: pools,
      authenticator: authenticator)
    let watches = WatchHub(context, loops: loops)
    self.context = context
    self.watches = watches
    self.onInnerCall = onInnerCall
    monitorLoop = loops.next()
    let all = Self.routes(context, watches).map {
      (
        path: $0.rpc.path, route: $0,
        counters: metrics.counters(service: $0.rpc.service, method: $0.rpc.method)
      )
    }
    routes = (0...all.reduce(0) { max($0, $1.path.utf8.count) }).map { length in
      all.filter { $0.path.utf8.count == length }
    }
    metrics.observe(context)
  }

  package func handler(for call: any ServerCall) -> (any CallHandler)? {
    handler(for: call, credentials: call.credentials, isInner: false)
  }

  /// Handles a call that the member makes on behalf of the caller of another, which may outlast its token.
  /// Credentials that were ignored while authentication was disabled count once it is enabled.
  func handler(for call: any ServerCall, as outer: Authorization) -> (any CallHandler)? {
    let credentials = outer.caller == .anonymous ? outer.credentials : .established(outer.caller)
    return handler(for: call, credentials: credentials, isInner: true)
  }

  /// Every call passes through here, whichever way it came.
  private func handler(
    for call: any ServerCall, credentials: CallCredentials, isInner: Bool
  ) -> (any CallHandler)? {
    let path = call.path
    let length = path.utf8.count
    guard length < routes.count, let index = routes[length].firstIndex(where: { $0.path == path }) else {
      return nil
    }
    let (route, counters) = (routes[length][index].route, routes[length][index].counters)
    counters.started.add()
    if !isInner {
      let version = call.headers.first("client-api-version")
      context.metrics.clientCalls.count(version: version, isUnary: route.isUnary)
    }
    // This comes first, because what is read of the member's state is valid only if it had caught up by then.
    let isEarly = !route.whileStarting && !context.member.hasCaughtUp
    if let refusal = route.refusal(by: context) { return RefusedCall(call, counters, refusal) }
    // Other calls are refused only once they need a quorum, so that status and serializable reads are still served.
    if let cause = context.member.withdrawal, call.requiresLeader || route.isWatch {
      return RefusedCall(call, counters, EtcdError.withdrawn(cause))
    }
    // A watch whose member has just died arrives during the election, and after "no leader" etcd's client would give it
    // up for good. etcd's followers have not noticed the death by then. So the watch waits, as an open one would.
    let lacksLeader = call.requiresLeader && !context.hasLeader
    if lacksLeader, !route.isWatch { return RefusedCall(call, counters, EtcdError.noLeader) }
    let authorization = Authorization(credentials, route.access, context)
    let incoming = IncomingCall(call: call, services: self, counters: counters, authorization: authorization)
    var mayLag = isEarly || lacksLeader || authorization.refusal != nil
    // A token that is ignored suggests that this member has yet to learn that authentication is enabled. A stream
    // would be ended when it does, before it has the token's key.
    if case .token = credentials, !route.isUnary, route.access != .anyone, incoming.caller == .anonymous {
      mayLag = true
    }
    return mayLag ? DeferredCall(incoming, route) : route.makeHandler(incoming)
  }

  package func serves(_ service: String) -> Bool {
    routes.joined().contains { $0.route.rpc.service == service }
  }

  /// Starts the watch feeds; succeeds when watches can be served.
  package func start() -> EventLoopFuture<Void> {
    StreamMonitor.start(context, on: monitorLoop)
    return watches.start()
  }

  /// Ends all streams but snapshots, which end by themselves, and refuses new ones, so that clients go
  /// elsewhere; to be called when the member stops serving.
  package func endStreams() {
    context.streams.end(EtcdError.stopped)
  }

  /// A method without a route is not served.
  private static func routes(_ context: ServiceContext, _ watches: WatchHub) -> [Route] {
    let watch = Route.stream(RPC.Watch.watch, .keys) { WatchCall($0, watches) }
    return [
      KVService.routes, RangeStream.routes, [watch], LeaseService.routes, AuthService.routes,
      ClusterService.routes,
      MaintenanceService.routes, ConcurrencyService.routes, HealthService.routes, ReflectionService.routes,
      [DiagnosticsService(context, watches: watches).route],
    ].flatMap { $0 }
  }
}
