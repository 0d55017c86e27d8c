package import EtcdAPI
package import EtcdClient
import HTTP2
package import MemberHealth
package import NIOCore

/// What each member says of itself, asked at one time.
package struct ClusterSurvey: Sendable {
  package struct Member: Sendable {
    package var name: String
    package var id: UInt64
    /// nil: the member publishes none.
    var endpoint: Endpoint?
    package var isLearner: Bool
    package var response: Result<Etcdserverpb_StatusResponse, CallFailure>

    /// Nil if it has not responded.
    package var readiness: Readiness? { (try? response.get())?.readiness }
  }

  /// Bounds the connections that member lists can cause.
  private static let maxListedEndpoints = 64

  var clusterID: UInt64?
  package var members: [Member]
  /// The endpoints at which a process responds that the member list lacks.
  var nonMembers: [Endpoint] = []

  /// Where a member has responded that it leads. A deposed leader may not know it yet, so the highest term decides.
  package var leaderEndpoint: Endpoint? {
    let leaders = members.compactMap { member in
      (try? member.response.get()).flatMap { $0.leads ? (member, $0.raftTerm) : nil }
    }
    return leaders.max { $0.1 < $1.1 }?.0.endpoint
  }

  /// The member list comes from the leader, also if that is none of the endpoints. When nobody gives a list, the
  /// endpoints themselves stand for the members.
  package static func take(_ store: StoreAccess, timeout: TimeAmount) async -> ClusterSurvey {
    ClusterSurvey(await replies(store, timeout), of: store)
  }

  /// The list that `take` would use. It waits for a silent member only while no leader is confirmed.
  static func memberList(_ store: StoreAccess, timeout: TimeAmount) async -> Etcdserverpb_MemberListResponse?
  {
    await replies(store, timeout) { $0.hasConfirmedList(asked: $1) }.memberList
  }

  /// Asks the endpoints, and the members of the best list so far, all at once: a stopped process accepts connections
  /// and never responds.
  private static func replies(
    _ store: StoreAccess, _ timeout: TimeAmount,
    until suffice: ([EndpointReply], _ asked: Int) -> Bool = { _, _ in false }
  ) async -> [EndpointReply] {
    // A task group would wait for the calls that are left over. These end by their timeout.
    let (stream, continuation) = AsyncStream.makeStream(of: EndpointReply.self)
    var arrivals = stream.makeAsyncIterator()
    var (replies, asked, wanted) = ([EndpointReply](), Set<Endpoint>(), store.endpoints)
    while true {
      for endpoint in wanted where asked.count < store.endpoints.count + maxListedEndpoints {
        guard asked.insert(store.withScheme(endpoint)).inserted else { continue }
        Task { _ = continuation.yield(await ask(endpoint, store, timeout)) }
      }
      guard replies.count < asked.count, !suffice(replies, asked.count), let reply = await arrivals.next()
      else { return replies }
      replies.append(reply)
      wanted = replies.memberList?.members.compactMap(\.endpoint) ?? []
    }
  }

  private static func ask(_ endpoint: Endpoint, _ store: StoreAccess, _ timeout: TimeAmount) async
    -> EndpointReply
  {
    let result = await withClient(store.to([endpoint]), timeout) { client in
      async let list = try? client.memberList()
      let status: Result<Etcdserverpb_StatusResponse, CallFailure>
      do throws(CallFailure) { status = .success(try await client.status()) } catch {
        status = .failure(error)
      }
      return EndpointReply(endpoint: endpoint, status: status, list: await list)
    }
    do { return try result.get() } catch { return EndpointReply(endpoint: endpoint, status: .failure(error)) }
  }

  /// Runs `body` with a client that doesn't try twice.
  package static func withClient<Response: Sendable>(
    _ store: StoreAccess, _ timeout: TimeAmount,
    _ body: @Sendable (EtcdClient) async throws(CallFailure) -> Response
  ) async -> Result<Response, CallFailure> {
    let client: EtcdClient
    do { client = try await makeClient(store, timeout) } catch {
      return .failure(CallFailure(GRPCStatus(.cancelled, "\(error)"), isSurelyUndone: true))
    }
    let result: Result<Response, CallFailure>
    do throws(CallFailure) { result = .success(try await body(client)) } catch { result = .failure(error) }
    await client.shutdown()
    return result
  }

  /// A client that tries each request once.
  package static func makeClient(_ store: StoreAccess, _ timeout: TimeAmount) async throws -> EtcdClient {
    var options = store.options
    options.retries.maxTries = 1
    options.timeout = timeout
    options.connectTimeout = timeout
    return try await EtcdClient.make(endpoints: store.endpoints, options: options)
  }
}

extension ClusterSurvey {
  init(_ replies: [EndpointReply], of store: StoreAccess) {
    func status(at endpoint: Endpoint?) -> Result<Etcdserverpb_StatusResponse, CallFailure> {
      replies.first { store.withScheme($0.endpoint) == endpoint.map(store.withScheme) }?.status
        ?? .unavailable(
          endpoint == nil
            ? "member has not started yet, or has no usable client URL" : "too many members to ask")
    }
    guard let list = replies.memberList else {
      let members = store.endpoints.map { endpoint in
        let response = status(at: endpoint)
        let id = (try? response.get())?.header.memberID ?? 0
        return Member(name: "", id: id, endpoint: endpoint, isLearner: false, response: response)
      }
      self.init(members: members)
      return
    }
    let members = list.members.map { member in
      var response = status(at: member.endpoint)
      // A process that is not ready may be waiting for its cluster's ID, and names a better cause itself.
      if let found = try? response.get(), found.readiness.isReady,
        found.header.clusterID != list.header.clusterID
      {
        response = .unavailable("another cluster responds at its client URL")
      }
      return Member(
        name: member.name, id: member.id, endpoint: member.endpoint, isLearner: member.isLearner,
        response: response)
    }
    let listed = members.compactMap(\.endpoint).map(store.withScheme)
    let nonMembers = store.endpoints.filter { endpoint in
      guard let found = try? status(at: endpoint).get() else { return false }
      return !listed.contains(store.withScheme(endpoint))
        && !members.contains { $0.id == found.header.memberID }
    }
    self.init(clusterID: list.header.clusterID, members: members, nonMembers: nonMembers)
  }
}

extension StoreAccess {
  /// Makes a given endpoint comparable with an advertised one.
  fileprivate func withScheme(_ endpoint: Endpoint) -> Endpoint {
    Endpoint(host: endpoint.host, port: endpoint.port, usesTLS: endpoint.usesTLS ?? (tls != nil))
  }
}

extension Etcdserverpb_Member {
  fileprivate var endpoint: Endpoint? { clientUrls.lazy.compactMap { try? Endpoint(parsing: $0) }.first }
}

extension Result where Failure == CallFailure {
  fileprivate static func unavailable(_ cause: String) -> Self {
    .failure(CallFailure(GRPCStatus(.unavailable, cause), isSurelyUndone: true))
  }
}
