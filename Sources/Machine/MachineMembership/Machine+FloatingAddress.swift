internal import Host
package import KubeClient
internal import KubeObject
package import MachineState
internal import Timing

extension Machine {
  /// Repeats a GET until it succeeds, and begins none after `limit`. `name` is checked against the certificate.
  package func awaitAPI(
    at server: ServerAddress, as name: String? = nil, path: String = "/readyz",
    upTo limit: Duration = .seconds(30)
  ) async throws {
    let end = ContinuousClock.now + limit
    let interval = Duration.seconds(5)
    try await retry(upTo: limit) {
      var config = try kubeconfig()
      (config.servers, config.serverName) = ([server], name)
      try await withTimeout(max(end - .now, interval), throwing: CommandFailure("no response in time")) {
        [config] in
        _ = try await hedge(upTo: 8, every: interval) { _ in
          try await config.withClient(timeout: max(limit, interval)) { try await $0.raw("GET", path) }
        }
      }
    }
  }

  /// The kubeconfigs name this address, which a balancer takes only after its API server is ready. The cluster works
  /// without it, so a timeout is only a warning.
  package func awaitFloatingAddress(of settings: ClusterSettings) async {
    guard settings.externalEndpoint == nil, let endpoint = settings.endpoint else { return }
    do {
      try await awaitAPI(at: endpoint)
    } catch {
      StandardError.print(
        "  warning: \(endpoint) does not serve the API yet: \(error.explanation). See `tern doctor`.")
    }
  }
}
