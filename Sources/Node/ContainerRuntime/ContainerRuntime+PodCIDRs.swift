internal import CRI
internal import HTTP2
package import KubeObject
internal import Logging

/// Tells the runtime the Node's pod CIDRs. containerd writes its CNI configuration from them, if it has a `conf_template`.
extension ContainerRuntime {
  /// A runtime that is gone is told when it is connected again.
  package func assign(podCIDRs ranges: [CIDR]) {
    podCIDRs = ranges
    Task { try await reportPodCIDRs() }
  }

  /// Throws only if the runtime is gone, since other runtimes need not know the call.
  func reportPodCIDRs() async throws {
    guard let reported = reportedPodCIDRs, reported != podCIDRs, !podCIDRs.isEmpty else { return }
    reportedPodCIDRs = podCIDRs
    do {
      try await client.updateRuntimeConfig(podCIDRs: podCIDRs.map(\.text))
    } catch {
      guard error.code != .unavailable else { throw error }
      logger.warning("the runtime has refused the node's pod CIDRs", metadata: ["error": "\(error.message)"])
    }
  }
}
