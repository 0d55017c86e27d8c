import EtcdAPI
package import EtcdClient
import HTTP2
package import NIOCore

/// What the server at one endpoint says about itself.
package struct StoreIdentity: Sendable {
  package enum Product: String, Codable, Sendable {
    case tern, etcd
  }

  package let endpoint: Endpoint
  /// Nil if it does not tell this client.
  package var product: Product?
  /// etcd's version, or that of the etcd API which Tern serves. Nil if it does not tell this client.
  package var version: String?
  package var lacksLeader = false
  /// The peer and client URLs of its cluster's members, by name. A member has no name until it has started.
  package var memberURLs: [String: [String]] = [:]

  /// Such as "Tern (etcd API 3.6.0)" or "etcd 3.5.16".
  package var title: String {
    switch product {
    case .tern: "Tern" + (version.map { " (etcd API \($0))" } ?? "")
    case .etcd: "etcd" + (version.map { " \($0)" } ?? "")
    case nil: "an unknown store"
    }
  }

  /// Asks all endpoints at once, and returns the replies in their order. A paused member never responds, so the wait
  /// ends soon after the first reply that `suffices`: within a second, or on a slow cluster after three times as long as
  /// that reply took, unless the calls time out before.
  package static func ask(
    _ store: StoreAccess, timeout: TimeAmount, until suffices: (StoreIdentity) -> Bool = { _ in true }
  ) async -> [StoreIdentity] {
    // A task group would wait for the calls that are left over. These end by their timeout.
    let (stream, continuation) = AsyncStream.makeStream(of: StoreIdentity?.self)
    for endpoint in store.endpoints {
      Task { _ = continuation.yield(await ask(endpoint, of: store, timeout)) }
    }
    let start = ContinuousClock.now
    var replies: [StoreIdentity] = []
    for await case let reply? in stream.prefix(store.endpoints.count) {
      replies.append(reply)
      guard suffices(reply) else { continue }
      let grace = max(min(Duration(timeout) / 4, .seconds(1)), (.now - start) * 3)
      Task {
        try? await Task.sleep(for: grace)
        continuation.finish()
      }
    }
    return store.endpoints.compactMap { endpoint in replies.first { $0.endpoint == endpoint } }
  }

  private static func ask(_ endpoint: Endpoint, of store: StoreAccess, _ timeout: TimeAmount) async
    -> StoreIdentity?
  {
    try? await ClusterSurvey.withClient(store.to([endpoint]), timeout) { client -> StoreIdentity? in
      async let pendingList = try? client.memberList()
      async let pendingStatus = try? client.status()
      let (product, list, status) = await (Self.product(of: client), pendingList, pendingStatus)
      guard product != nil || list != nil || status != nil else { return nil }
      let named = (list?.members ?? []).filter { !$0.name.isEmpty }.map {
        ($0.name, $0.peerUrls + $0.clientUrls)
      }
      return StoreIdentity(
        endpoint: endpoint, product: product, version: status?.version, lacksLeader: status?.leader == 0,
        memberURLs: Dictionary(named) { first, _ in first })
    }.get()
  }

  /// Only Tern has the diagnostics, which it refuses to all but the root role.
  private static func product(of client: EtcdClient) async -> Product? {
    do {
      _ = try await client.diagnostics()
      return .tern
    } catch {
      let code = (error as? CallFailure)?.status.code
      return code == .unimplemented ? .etcd : code == .permissionDenied ? .tern : nil
    }
  }
}
