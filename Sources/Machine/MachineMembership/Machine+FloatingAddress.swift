internal import Host
internal import KubeClient
internal import KubeObject
package import MachineState
internal import Timing

extension Machine {
  /// The kubeconfigs name this address, which a balancer takes only after its API server is ready. The cluster works
  /// without it, so a timeout is only a warning.
  package func awaitFloatingAddress(of settings: ClusterSettings) async {
    guard settings.externalEndpoint == nil, let endpoint = settings.endpoint else { return }
    do {
      try await retry(upTo: .seconds(30)) {
        var config = try kubeconfig()
        config.servers = [endpoint]
        _ = try await config.withClient { try await $0.raw("GET", "/readyz") }
      }
    } catch {
      StandardError.print(
        "  warning: \(endpoint) does not serve the API yet: \(error.explanation). See `tern doctor`.")
    }
  }
}
