internal import HTTP
package import KubeObject
package import NIOCore

/// Asks the servers of the Kubernetes API. A value: copies share the connections, and may differ in what is
/// below.
///
/// With several servers a request goes to the preferred one while that serves; from one that is dead, stops
/// or is out of order it changes over to another at once. What a server may have done already is never asked
/// for twice: such a write fails with `isUnknownOutcome`.
package struct KubeClient: Sendable {
  package struct Options: Sendable {
    /// false: the first server is preferred, and returned to. true: any one, so that clients spread over the
    /// servers, and they stay where they got to.
    package var spreads = false
    /// Requests a second, and at once; nil: without bound.
    package var limit: (rate: Double, burst: Int)?
    /// A connection that is silent for this long is pinged, and given up after twice as long.
    package var pingAfter = Duration.seconds(30)
    /// Whether several servers are pinged, in order to avoid a silent one within half a second. Such a client also
    /// looks for new servers in its kubeconfig while it sends nothing. Any client does so after a failed connection.
    package var monitorsServers = false

    package init(spreads: Bool = false) { self.spreads = spreads }
  }

  /// What a client is used for. Only `requests` count against the rate limit.
  package enum Traffic: Sendable {
    case requests
    /// Watches and their lists, which have connections of their own.
    case watches
    case leases
  }

  /// Just beyond the API server's own limit of a minute, so that a slow server gets to respond.
  package static let defaultTimeout = Duration.seconds(65)

  let transport: Transport
  package var traffic = Traffic.requests
  /// Until the head of a response, for each attempt.
  package var timeout = KubeClient.defaultTimeout
  /// When a request has had no response for this long, later ones prefer another server. It goes on itself.
  package var avoidsServerAfter: Duration?
  /// Whether a request is repeated after the pause that Retry-After asks for. Otherwise it fails.
  package var waitsToRetry = true
  package var userAgent = "tern"
  package var impersonation: KubeConfig.Impersonation?
  /// Sent in place of the configuration's token. A server prefers a client certificate, so have none.
  package var token: String?
  /// Further headers of each request, by their names in lower case.
  package var headers: [String: String] = [:]

  package init(
    _ config: KubeConfig, group: any EventLoopGroup, options: Options = Options()
  ) throws(KubeConfigError) {
    transport = try Transport(config, group: group, options: options)
    impersonation = config.impersonation
  }

  /// The namespace of the configuration's context.
  package var namespace: String { transport.config.namespace }
  package var servers: [ServerAddress] { transport.servers.addresses }

  /// Closes the connections that are kept, and with them what is under way.
  package func close() { transport.close() }

  /// `path` is percent-encoded. Throws the Status of any answer from 400 on.
  package func raw(
    _ method: String, _ path: String, query: [(name: String, value: String)] = [], body: [UInt8] = [],
    contentType: String = "application/json", accept: String = "application/json"
  ) async throws(APIStatus) -> RawResponse {
    var call = Call(method: method, path: path + RequestText.query(query), body: body, timeout: timeout)
    call.headers["accept"] = accept
    if !body.isEmpty { call.headers["content-type"] = contentType }
    return try await perform(call)
  }

  /// A GET whose response is read as it comes.
  package func stream(
    _ path: String, query: [(name: String, value: String)], accept: String
  ) async throws(APIStatus) -> ResponseStream {
    var call = Call(method: "GET", path: path + RequestText.query(query), timeout: timeout)
    call.headers["accept"] = accept
    return ResponseStream(response: try await send(call))
  }

  func perform(_ call: Call, attempt: Int = 1) async throws(APIStatus) -> RawResponse {
    let response = try await send(call)
    do {
      let body = try await response.body.collect(upTo: Self.limits.maxBytes)
      let type = response.headers["content-type"] ?? ""
      return RawResponse(
        status: response.status, contentType: type, etag: response.headers["etag"] ?? "", body: body)
    } catch {
      if Task.isCancelled { throw APIStatus.cancelled }
      if call.method == "GET", attempt < servers.count,
        [.serverAbandoned, .disconnected].contains(error as? WebError)
      {
        return try await perform(call, attempt: attempt + 1)
      }
      var status = APIStatus.unreachable(servers[0], "incomplete response: \(error)", mayBeDone: false)
      // What was asked is done, but what came of it isn't known.
      status.isUnknownOutcome = call.method != "GET"
      throw status
    }
  }

  func send(_ call: Call) async throws(APIStatus) -> WebClientResponse {
    var call = call
    call.traffic = traffic
    call.avoidsServerAfter = avoidsServerAfter
    call.waitsToRetry = waitsToRetry
    call.headers["user-agent"] = userAgent
    if let token { call.headers["authorization"] = "Bearer " + token }
    impersonation?.add(to: &call.headers)
    for (name, value) in headers { call.headers[name] = value }
    return try await transport.send(call)
  }

  /// Lists of many objects are large.
  static let limits = JSONLimits(maxBytes: 1 << 30, maxDepth: JSONLimits.stored.maxDepth)
}

package struct RawResponse: Sendable {
  package let status: Int
  package let contentType: String
  package let etag: String
  package let body: [UInt8]

  package func json() throws(APIStatus) -> JSONValue {
    do throws(JSONError) {
      return try JSONValue.parse(body, limits: KubeClient.limits)
    } catch {
      throw APIStatus(
        code: 500, reason: "InternalError", message: "the server's response is not valid JSON: \(error)")
    }
  }
}
