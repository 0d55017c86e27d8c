internal import KubeObject
package import KubeTypes

/// What image credential providers are told of a pod (KEP-4412).
extension PodEnvironment {
  package func serviceAccount(of pod: Pod) async throws -> ServiceAccount {
    try await get(ServiceAccount.self, ObjectKey(namespace: pod.namespace, name: pod.spec.serviceAccountName))
  }

  package func token(of pod: Pod, audience: String) async throws -> String {
    // A pull is cancelled before its pod is torn down, and must not start the pod's watches again.
    try Task.checkCancellation()
    track(pod)
    let key = TokenKey(.with { $0.audience = audience })
    try await issueTokens([key], pod)
    guard let token = pods[pod.uid]?.tokens[key] else { throw CancellationError() }
    return token.text
  }
}
