package import KubeTypes
package import PodEnvironment

/// The service accounts of the node's pods.
package protocol ServiceAccountSource: Sendable {
  func serviceAccount(of pod: Pod) async throws -> ServiceAccount
  /// Returns a token that is bound to the pod, and the same one until that is due for renewal.
  func token(of pod: Pod, audience: String) async throws -> String
}

extension PodEnvironment: ServiceAccountSource {}
