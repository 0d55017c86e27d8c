internal import KubeClient
internal import KubeObject

/// Which API servers are ready, and which resources are being watched.
struct Connectivity: Sendable {
  private enum WatchState: Equatable, Sendable {
    case connecting
    case connected
    case failing(KubeView.Problem)
  }

  private var watches: [WatchedResource: WatchState] = [:]
  /// Since when API servers have responded, but none as ready. Their watches stay open, and may fall behind.
  private var unreadySince: Int64?
  private(set) var apiServers: [KubeView.APIServer]

  init(apiServers: [APIServerTarget]) {
    self.apiServers = apiServers.map {
      KubeView.APIServer(name: $0.name, address: $0.address.description, state: .unknown)
    }
    for resource in WatchedResource.allCases { watches[resource] = .connecting }
  }

  func isConnected(_ resource: WatchedResource) -> Bool { watches[resource] == .connected }

  func problem(of resource: WatchedResource) -> KubeView.Problem? {
    if case .failing(let problem) = watches[resource] { problem } else { nil }
  }

  var problems: [KubeView.Problem] {
    let ofWatches = WatchedResource.allCases.compactMap { problem(of: $0) }
    guard let unreadySince else { return ofWatches }
    let message = "no API server is ready, so changes may be missing; check the store"
    return ofWatches + [.init(resource: "readyz", reason: .notReady, message: message, since: unreadySince)]
  }

  var state: KubeView.State {
    let connected = WatchedResource.allCases.count { isConnected($0) }
    if problems.isEmpty { return connected == watches.count ? .live : .connecting }
    return connected == 0 || unreadySince != nil ? .stale : .partial
  }

  mutating func connected(_ resource: WatchedResource) { watches[resource] = .connected }

  mutating func failed(_ resource: WatchedResource, _ status: APIStatus, at now: Int64) {
    let reason: KubeView.Problem.Reason
    var message = status.message.cut(to: TextLimit.message)
    switch status.code {
    case 401:
      reason = .unauthorized
      message += "; check the credentials in the kubeconfig"
    case 403:
      reason = .forbidden
      message += "; allow this user to list and watch \(resource.rawValue)"
    default:
      reason = status.isUnreachable ? .unreachable : .failed
    }
    let since = problem(of: resource)?.since ?? now
    watches[resource] = .failing(
      KubeView.Problem(resource: resource.rawValue, reason: reason, message: message, since: since))
  }

  /// Records the result of a request for `/readyz`. `failure` is nil if the server is ready.
  mutating func probed(server index: Int, failure: APIStatus?, at now: Int64) {
    apiServers[index].state = failure.map(Self.state(after:)) ?? .ready
    apiServers[index].message = failure.map { Self.explanation(of: $0).cut(to: TextLimit.message) }
    let states = apiServers.map(\.state)
    let isUnready = states.contains(.notReady) && !states.contains(.ready) && !states.contains(.unknown)
    unreadySince = isUnready ? unreadySince ?? now : nil
  }

  private static func state(after failure: APIStatus) -> KubeView.APIServer.State {
    failure.isUnreachable ? .unreachable : failure.code == 401 || failure.code == 403 ? .unknown : .notReady
  }

  /// The body of `/readyz` has a line such as `[-]etcd failed: reason withheld` for each check that fails.
  private static func explanation(of failure: APIStatus) -> String {
    let body = failure.details?.causes.first?.message ?? ""
    let checks = body.split(separator: "\n").filter { $0.hasPrefix("[-]") }.map { line in
      String(line.dropFirst(3).prefix { $0 != " " })
    }
    return checks.isEmpty ? failure.message : "failing checks: " + checks.joined(separator: ", ")
  }
}
