package import EtcdAPI
package import EtcdClient
import HTTP2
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
  }

  var clusterID: UInt64?
  package var members: [Member]

  /// Where a member has responded that it leads.
  package var leaderEndpoint: Endpoint? {
    members.first { (try? $0.response.get())?.leader == $0.id }?.endpoint
  }

  /// The member list comes from the first endpoint that has one. When none does, the endpoints themselves
  /// stand for the members.
  package static func take(_ store: StoreAccess, timeout: TimeAmount) async -> ClusterSurvey {
    let listed = await memberList(store, timeout)
    var survey = ClusterSurvey(clusterID: listed?.header.clusterID, members: [])
    survey.members = await withTaskGroup(of: (Int, Member).self) { group in
      if let listed {
        for (index, member) in listed.members.enumerated() {
          group.addTask { (index, await ask(member, store, timeout)) }
        }
      } else {
        for (index, endpoint) in store.endpoints.enumerated() {
          group.addTask { (index, await ask(endpoint, store, timeout)) }
        }
      }
      var found: [(Int, Member)] = []
      for await member in group { found.append(member) }
      return found.sorted { $0.0 < $1.0 }.map(\.1)
    }
    return survey
  }

  /// All are asked at once: a stopped one accepts connections and never responds.
  private static func memberList(
    _ store: StoreAccess, _ timeout: TimeAmount
  ) async -> Etcdserverpb_MemberListResponse? {
    await withTaskGroup(of: Etcdserverpb_MemberListResponse?.self) { group in
      for endpoint in store.endpoints {
        group.addTask {
          try? await withClient(store.to([endpoint]), timeout) { client throws(CallFailure) in
            try await client.memberList()
          }
          .get()
        }
      }
      for await response in group {
        if let response, !response.members.isEmpty {
          group.cancelAll()
          return response
        }
      }
      return nil
    }
  }

  private static func ask(_ member: Etcdserverpb_Member, _ store: StoreAccess, _ timeout: TimeAmount) async
    -> Member
  {
    let endpoints = member.clientUrls.compactMap { try? Endpoint(parsing: $0) }
    guard let endpoint = endpoints.first else {
      let status = GRPCStatus(.unavailable, "member has no usable client URL")
      return Member(
        name: member.name, id: member.id, endpoint: nil, isLearner: member.isLearner,
        response: .failure(CallFailure(status, isSurelyUndone: true)))
    }
    return Member(
      name: member.name, id: member.id, endpoint: endpoint, isLearner: member.isLearner,
      response: await status(endpoint, store, timeout))
  }

  private static func ask(_ endpoint: Endpoint, _ store: StoreAccess, _ timeout: TimeAmount) async -> Member {
    let response = await status(endpoint, store, timeout)
    let id = (try? response.get())?.header.memberID ?? 0
    return Member(name: "", id: id, endpoint: endpoint, isLearner: false, response: response)
  }

  private static func status(
    _ endpoint: Endpoint, _ store: StoreAccess, _ timeout: TimeAmount
  ) async -> Result<Etcdserverpb_StatusResponse, CallFailure> {
    await withClient(store.to([endpoint]), timeout) { client throws(CallFailure) in try await client.status()
    }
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
