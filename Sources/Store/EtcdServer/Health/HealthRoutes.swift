import EtcdAPI

extension HealthService {
  static let routes: [Route] = [
    .unary(RPC.Health.check, .anyone, onLearner: true, whileStarting: true, check),
    .stream(RPC.Health.watch, .anyone, onLearner: true, whileStarting: true) {
      HealthWatchCall($0.call, $0.context, $0.counters)
    },
  ]
}
