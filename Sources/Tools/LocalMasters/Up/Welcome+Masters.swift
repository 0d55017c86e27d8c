import Host
import StoreConfiguration

extension Welcome {
  /// Unless a layer on top has hints, they lead to the failover test and the benchmark.
  init(masters configuration: ClusterConfiguration, clusterArguments: [String], layer: Welcome) {
    let endpoints = configuration.members.map { "\($0.clientURL)" }.joined(separator: ",")
    let tls = configuration.tlsArguments(ca: "--cacert", certificate: "--cert", key: "--key")
    func hint(_ words: [String]) -> String { "try: " + words.joined(separator: " ") }
    let etcdctl = hint(["etcdctl --endpoints=\(endpoints)"] + tls + ["put hello world"])
    let own = [
      hint([ProgramName.asInvoked, "failover"] + clusterArguments),
      hint([ProgramName.asInvoked, "bench put --sweep --endpoints=\(endpoints)"] + tls),
    ]
    self.init(
      events: ["the cluster is ready at \(endpoints)"] + layer.events,
      hints: (layer.hints.isEmpty ? own : layer.hints) + [etcdctl])
  }
}
