internal import ControllerRuntime
internal import DequeModule
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import LeaseFencing

/// Sends a component's requests in the order of their arrival, many at a time. Renewals of Leases have a queue of
/// their own and no rate limit, so that a busy component is not taken for dead.
///
/// `@unchecked Sendable`: the state belongs to the loop of `executor`.
final class RequestSender: @unchecked Sendable {
  private struct Pending {
    var id: RequestID
    var request: APIRequest
    var serviceAccount: String?
    var headers: [String: String]
  }

  private final class Queue {
    let maxInFlight: Int
    var pending = Deque<Pending>()
    var inFlight = 0

    init(maxInFlight: Int) { self.maxInFlight = maxInFlight }
  }

  private let clients: ComponentClients
  private let executor: ComponentExecutor
  let tokens: ServiceAccountTokens
  /// Together they stay below the 200 writes that an API server admits at a time by default.
  private let others = Queue(maxInFlight: 128)
  private let renewals = Queue(maxInFlight: 64)
  var onResponse: ((RequestID, APIResponse) -> Void)?
  /// No request starts while this returns true. Call `startPending` afterwards.
  var isSuspended: () -> Bool = { false }

  init(_ clients: ComponentClients, executor: ComponentExecutor, tokens: ServiceAccountTokens? = nil) {
    self.clients = clients
    self.executor = executor
    self.tokens = tokens ?? ServiceAccountTokens(client: clients.requests, executor: executor)
  }

  var inFlight: Int { others.inFlight + renewals.inFlight }

  /// - fence: the term in which the request was decided, however long it then waits.
  func send(_ id: RequestID, _ request: APIRequest, as serviceAccount: String?, fence: LeaseFence? = nil) {
    var next = Pending(id: id, request: request, serviceAccount: serviceAccount, headers: [:])
    if let fence, request.isWrite { next.headers[LeaseFence.header] = fence.headerValue }
    queue(for: request).pending.append(next)
    startPending()
  }

  func startPending() {
    startPending(in: renewals)
    startPending(in: others)
  }

  private func startPending(in queue: Queue) {
    while queue.inFlight < queue.maxInFlight, let next = takeNext(from: queue) {
      queue.inFlight += 1
      executor.start { await self.work(startingWith: next) }
    }
  }

  private func takeNext(from queue: Queue) -> Pending? {
    queue.pending.isEmpty || isSuspended() ? nil : queue.pending.popFirst()
  }

  /// Returns the requests that were still waiting. They get no response from here.
  func dropPending() -> [RequestID] {
    [renewals, others].flatMap { exchange(&$0.pending, with: []).map(\.id) }
  }

  private func queue(for request: APIRequest) -> Queue {
    switch request.verb {
    case .create, .update, .patch: request.resource == Lease.resource ? renewals : others
    default: others
    }
  }

  private func work(startingWith first: Pending) async {
    let queue = queue(for: first.request)
    var next: Pending? = first
    while let current = next {
      let response = await perform(current)
      onResponse?(current.id, response)
      next = takeNext(from: queue)
    }
    queue.inFlight -= 1
  }

  private func perform(_ pending: Pending, isRetry: Bool = false) async -> APIResponse {
    let request = pending.request
    guard let serviceAccount = pending.serviceAccount, var client = clients.withoutCredentials else {
      var own = clients.requests
      own.headers = pending.headers
      if queue(for: request) === renewals { own.traffic = .leases }
      return await own.perform(request)
    }
    switch await tokens.token(of: serviceAccount) {
    case .failure(let status): return .failure(status)
    case .success(let token):
      client.token = token
      client.headers = pending.headers
      let response = await client.perform(request)
      guard case .failure(let status) = response, status.code == 401, !isRetry else { return response }
      tokens.discard(token, of: serviceAccount)
      return await perform(pending, isRetry: true)
    }
  }
}
