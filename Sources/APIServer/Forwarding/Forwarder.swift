package import HTTP
package import KubeObject
internal import KubeSchema
package import NIOCore
package import PKI
internal import RemoteCommand
internal import Synchronization
package import TLS

/// Passes on what an API server can't answer itself, but a node or a pod can: logs, streams into containers,
/// and requests to what runs in the cluster.
package final class Forwarder: Sendable {
  /// Reads a node, or throws 404.
  package typealias NodeReader = (_ name: String) async throws(APIStatus) -> JSONValue

  private typealias KubeletClients = (verified: WebClient, unverified: WebClient)

  /// As they were at the start: ``reload(kubeletCAs:kubeletIdentity:)`` does not change them.
  package let options: ForwardingOptions
  private let group: any EventLoopGroup
  private let kubelets: Mutex<KubeletClients>
  private let others: WebClient

  package init(_ options: ForwardingOptions, group: any EventLoopGroup) throws(TLSError) {
    self.options = options
    self.group = group
    others = try Self.client(.anyone, nil, options, group)
    kubelets = Mutex(try Self.kubeletClients(options, group))
  }

  /// Uses new credentials from the next request on. Logs and tunnels that are open keep their connections.
  package func reload(kubeletCAs: [Certificate]?, kubeletIdentity: TLSIdentity?) throws(TLSError) {
    var options = options
    options.kubeletCAs = kubeletCAs
    options.kubeletIdentity = kubeletIdentity
    let new = try Self.kubeletClients(options, group)
    let old = kubelets.withLock { exchange(&$0, with: new) }
    for client in [old.verified, old.unverified] { client.closeWhenIdle() }
  }

  package func close() {
    for client in kubelets.withLock({ [$0.verified, $0.unverified] }) + [others] { client.close() }
  }

  private static func kubeletClients(
    _ options: ForwardingOptions, _ group: any EventLoopGroup
  ) throws(TLSError) -> KubeletClients {
    let trust: TLSClientContext.Trust = options.kubeletCAs.map { .caBundle($0) } ?? .anyone
    return (
      try client(trust, options.kubeletIdentity, options, group),
      try client(.anyone, options.kubeletIdentity, options, group)
    )
  }

  private static func client(
    _ trust: TLSClientContext.Trust, _ identity: TLSIdentity?, _ options: ForwardingOptions,
    _ group: any EventLoopGroup
  ) throws(TLSError) -> WebClient {
    var made = WebClient.Options(
      tls: try TLSClientContext(trust: trust, chain: identity?.chain ?? [], key: identity?.key))
    made.connectTimeout = options.connectTimeout
    return WebClient(group: group, options: made)
  }

  /// Returns the client that has the right credentials for a backend.
  package func client(_ backend: Backend) -> WebClient {
    switch backend.trust {
    case .kubelet: kubelets.withLock { $0.verified }
    case .unverifiedKubelet: kubelets.withLock { $0.unverified }
    case .anyone: others
    }
  }

  // MARK: What kubelets offer

  /// `pods/log`: each piece goes out as it comes. 204 for a pod that is on no node yet.
  package func log(
    _ pod: JSONValue, query: [QueryItem], node: NodeReader
  ) async throws(APIStatus) -> WebResponse {
    let wanted = try LogOptions(RequestQuery(items: query))
    let errors = wanted.errors
    guard errors.isEmpty else {
      throw .invalid(kind: GroupKind(group: "", kind: "PodLogOptions"), name: pod.name, errors: errors)
    }
    let container = try PodContainers.choose(wanted.container, of: pod)
    guard let host = pod.at("spec", "nodeName")?.string, !host.isEmpty else {
      return .full(status: 204, headers: [:], body: [])
    }
    let backend = try await Backend.kubelet(
      of: node(host), options, trust: wanted.skipsVerification ? .unverifiedKubelet : .kubelet)
    var path = "/containerLogs/\(pod.namespace)/\(pod.name)/\(container)"
    let items = wanted.kubeletQuery
    if !items.isEmpty { path += "?" + RequestQuery.encode(items) }
    let response: WebClientResponse
    do {
      response = try await client(backend).send(
        WebClientRequest(host: backend.host, port: backend.port, secure: backend.secure, path: path))
    } catch {
      throw .unspecified("Get \"https://\(backend.address)\(path)\": \(DialFailure.text(error, backend))")
    }
    guard (200...206).contains(response.status) else {
      if (300...399).contains(response.status) {
        throw .unspecified("Get \"https://\(backend.address)\(path)\": redirects forbidden")
      }
      let text = String(decoding: await Self.start(of: response.body), as: UTF8.self)
      throw .kubeletRefused(response.status, text, resource: "pods/log", name: pod.name)
    }
    return Relay.streamed(response, status: 200, headers: ["content-type": "text/plain"])
  }

  package func exec(
    _ request: WebRequest, _ pod: JSONValue, query: [QueryItem], node: NodeReader
  ) async throws(APIStatus) -> WebResponse {
    try await stream(.exec, request, pod, query, node)
  }

  package func attach(
    _ request: WebRequest, _ pod: JSONValue, query: [QueryItem], node: NodeReader
  ) async throws(APIStatus) -> WebResponse {
    try await stream(.attach, request, pod, query, node)
  }

  package func portForward(
    _ request: WebRequest, _ pod: JSONValue, query: [QueryItem], node: NodeReader
  ) async throws(APIStatus) -> WebResponse {
    try await stream(.portForward, request, pod, query, node)
  }

  private func stream(
    _ kind: KubeletStream, _ request: WebRequest, _ pod: JSONValue, _ query: [QueryItem], _ node: NodeReader
  ) async throws(APIStatus) -> WebResponse {
    let query = RequestQuery(items: query)
    let target = try kind.target(pod, query)
    let node = try await node(try KubeletStream.nodeName(of: pod))
    let backend = try await Backend.kubelet(of: node, options)
    guard Relay.isUpgrade(request) else { throw .badRequest("Upgrade request required") }
    return try await tunnel(request, to: backend, target, kind.translation(of: request, query, for: node))
  }

  // MARK: What runs in the cluster

  /// A `proxy` subresource. `path` is what follows it in the request's path, percent-encoded, with its slash.
  package func proxy(
    _ request: WebRequest, to backend: Backend, path: String
  ) async throws(APIStatus) -> WebResponse {
    let clean = ProxyPath.clean(path)
    let query = request.query.map { "?" + $0 } ?? ""
    if Relay.isUpgrade(request) {
      return try await tunnel(request, to: backend, (clean.isEmpty ? "/" : clean) + query)
    }
    if clean.isEmpty, request.method == "GET" || request.method == "HEAD" {
      // Relative links would lead out of the proxy without the slash.
      return .full(status: 301, headers: ["location": request.path + "/" + query], body: [])
    }
    let prefix = String(request.path.dropLast(request.path.hasSuffix(path) ? path.count : 0))
    var headers = ForwardedHeaders.ofRequest(request, for: backend, keepsUpgrade: false)
    headers["x-forwarded-uri"] = prefix + clean
    let response = try await Relay(client: client(backend), backend: backend).send(
      request, to: (clean.isEmpty ? "/" : clean) + query, headers: headers, maxBytes: options.maxRequestBytes)
    var responseHeaders = ForwardedHeaders.ofResponse(response.headers)
    let rewrite: (String) -> String = {
      ProxyPath.rewritten($0, prefix: prefix, backend: backend.address, asked: request.authority)
    }
    if let location = responseHeaders["location"] {
      responseHeaders["location"] = rewrite(location)
    } else if request.method != "HEAD", ProxiedPage.isRewritable(response) {
      return try await ProxiedPage.response(response, headers: responseHeaders, rewrite: rewrite)
    }
    return Relay.streamed(response, status: response.status, headers: responseHeaders)
  }

  // MARK: Carrying

  private func tunnel(
    _ request: WebRequest, to backend: Backend, _ target: String, _ translation: StreamTranslation? = nil
  ) async throws(APIStatus) -> WebResponse {
    let headers = ForwardedHeaders.ofRequest(request, for: backend, keepsUpgrade: true)
    return try await Relay(client: client(backend), backend: backend)
      .tunnel(request.method, target, headers: headers, translation: translation)
  }

  /// What a message says goes into a Status; more than this nobody reads.
  private static func start(of body: WebBody) async -> [UInt8] {
    var bytes: [UInt8] = []
    while bytes.count < 50_000, let more = try? await body.next() { bytes += more }
    return Array(bytes.prefix(50_000))
  }
}
