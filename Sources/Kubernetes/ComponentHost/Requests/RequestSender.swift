internal import ControllerRuntime
internal import DequeModule
internal import KubeClient
internal import KubeObject

/// Sends a component's requests in the order of their arrival, many at a time.
///
/// `@unchecked Sendable`: the state belongs to the loop of `executor`.
final class RequestSender: @unchecked Sendable {
  private struct Pending {
    var id: RequestID
    var request: APIRequest
    var serviceAccount: String?
  }

  /// Below the 200 writes that an API server admits at a time by default.
  private static let maxInFlight = 128

  private let clients: ComponentClients
  private let executor: ComponentExecutor
  let tokens: ServiceAccountTokens
  private var pending = Deque<Pending>()
  private(set) var inFlight = 0
  var onResponse: ((RequestID, APIResponse) -> Void)?

  init(_ clients: ComponentClients, executor: ComponentExecutor) {
    self.clients = clients
    self.executor = executor
    tokens = ServiceAccountTokens(client: clients.requests, executor: executor, metrics: clients.metrics)
  }

  func send(_ id: RequestID, _ request: APIRequest, as serviceAccount: String?) {
    let next = Pending(id: id, request: request, serviceAccount: serviceAccount)
    guard inFlight < Self.maxInFlight else { return pending.append(next) }
    inFlight += 1
    executor.start { await self.work(startingWith: next) }
  }

  /// Returns the requests that were still waiting. They get no response from here.
  func dropPending() -> [RequestID] {
    defer { pending = [] }
    return pending.map(\.id)
  }

  private func work(startingWith first: Pending) async {
    var next: Pending? = first
    while let current = next {
      let response = await perform(current.request, as: current.serviceAccount)
      onResponse?(current.id, response)
      next = pending.popFirst()
    }
    inFlight -= 1
  }

  private func perform(_ request: APIRequest, as serviceAccount: String?, isRetry: Bool = false) async
    -> APIResponse
  {
    guard let serviceAccount, var client = clients.withoutCredentials else {
      return await clients.requests.perform(request, counting: clients.metrics)
    }
    switch await tokens.token(of: serviceAccount) {
    case .failure(let status): return .failure(status)
    case .success(let token):
      client.token = token
      let response = await client.perform(request, counting: clients.metrics)
      guard case .failure(let status) = response, status.code == 401, !isRetry else { return response }
      tokens.discard(token, of: serviceAccount)
      return await perform(request, as: serviceAccount, isRetry: true)
    }
  }
}
