internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeSchema

/// Tokens of the service accounts in kube-system under which controllers act. Accounts are created as needed.
///
/// `@unchecked Sendable`: the state belongs to the loop of `executor`.
final class ServiceAccountTokens: @unchecked Sendable {
  private enum Entry {
    case requested(Task<Result<String, APIStatus>, Never>)
    case issued(String, renewAt: Duration)
  }

  private static let namespace = "kube-system"
  private static let lifetimeSeconds = 3600

  private let client: KubeClient
  private let executor: ComponentExecutor
  private var entries: [String: Entry] = [:]

  init(client: KubeClient, executor: ComponentExecutor) {
    self.client = client
    self.executor = executor
  }

  func token(of account: String) async -> Result<String, APIStatus> {
    switch entries[account] {
    case .issued(let token, let renewAt) where executor.uptime < renewAt: return .success(token)
    case .requested(let task): return await task.value
    default:
      let task = executor.start { await self.renew(account) }
      entries[account] = .requested(task)
      return await task.value
    }
  }

  /// Runs until the task is cancelled.
  func keepFresh(_ accounts: [String]) async {
    while !Task.isCancelled {
      var pause = Duration.seconds(60)
      for account in accounts where !Task.isCancelled {
        guard case .failure = await token(of: account) else { continue }
        pause = .seconds(2)
        break
      }
      try? await Task.sleep(for: pause)
    }
  }

  /// The server rejected the token, for example because its account was deleted.
  func discard(_ token: String, of account: String) {
    if case .issued(token, _) = entries[account] { entries[account] = nil }
  }

  private func renew(_ account: String) async -> Result<String, APIStatus> {
    var response = await requestToken(account)
    if case .failure(let status) = response, status.isNotFound {
      let body: JSONValue = [
        "apiVersion": "v1", "kind": "ServiceAccount", "metadata": ["name": .string(account)],
      ]
      // If this fails, so does the next request.
      _ = await client.perform(
        APIRequest(resource: .serviceAccounts, namespace: Self.namespace, verb: .create(body)))
      response = await requestToken(account)
    }
    switch response {
    case .success(let body):
      // The server may have shortened the lifetime.
      let seconds = min(max(body.at("spec", "expirationSeconds")?.int ?? 0, 60), Self.lifetimeSeconds)
      let token = body.string(at: "status", "token")
      entries[account] = .issued(token, renewAt: executor.uptime + .seconds(seconds) * 0.8)
      return .success(token)
    case .failure(let status):
      entries[account] = nil
      // The request that needed the token was not sent, and this failure says nothing about its object.
      return .failure(.notSent("cannot get a token for the service account \(account): \(status.message)"))
    }
  }

  private func requestToken(_ account: String) async -> APIResponse {
    let body: JSONValue = [
      "apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest",
      "spec": ["expirationSeconds": .integer(Int64(Self.lifetimeSeconds))],
    ]
    let request = APIRequest(
      resource: .serviceAccounts, namespace: Self.namespace, name: account, subresource: "token",
      verb: .create(body))
    return await client.perform(request)
  }
}
