internal import HTTP
internal import KubeObject
internal import KubeTypes
internal import NIOCore
internal import RemoteCommand

/// `/exec`, `/attach` and `/portForward`: each connects the client to the runtime's streaming server.
struct StreamEndpoints: Sendable {
  /// The request headers that the runtime gets. Credentials are not among them.
  private static let handshakeHeaders: Set<String> = [
    "connection", "upgrade", "x-stream-protocol-version", "sec-websocket-key", "sec-websocket-version",
    "sec-websocket-protocol",
  ]

  let backend: any KubeletBackend
  let client: WebClient

  func exec(
    _ request: WebRequest, _ target: Route.Target, _ query: QueryItems
  ) async throws(RequestFailure) -> WebResponse {
    let options = try Self.options(query)
    let id = try await backend.pod(target).runningContainerID(named: target.container)
    return try await connect(request, StreamTranslation(command: request, options: options)) {
      try await backend.execURL(containerID: id, command: query.all("command"), streams: options)
    }
  }

  func attach(
    _ request: WebRequest, _ target: Route.Target, _ query: QueryItems
  ) async throws(RequestFailure) -> WebResponse {
    let asked = try Self.options(query)
    let pod = try await backend.pod(target)
    let id = try pod.runningContainerID(named: target.container)
    // Whether there is a terminal was decided when the container was created.
    let options = StreamOptions(
      stdin: asked.stdin, stdout: asked.stdout, stderr: asked.stderr,
      tty: pod.anyContainer(named: target.container)?.tty ?? false)
    return try await connect(request, StreamTranslation(command: request, options: options)) {
      try await backend.attachURL(containerID: id, streams: options)
    }
  }

  func portForward(
    _ request: WebRequest, _ target: Route.Target, _ query: QueryItems
  ) async throws(RequestFailure) -> WebResponse {
    let translation = StreamTranslation(portForward: request)
    // SPDY names a port for each stream. A plain WebSocket has a fixed pair of channels for each port.
    let ports = translation == nil && WebSocket(request) != nil ? try Self.ports(query) : []
    let pod = try await backend.pod(target)
    return try await connect(request, translation) {
      try await backend.portForwardURL(podUID: pod.uid, ports: ports)
    }
  }

  private static func options(_ query: QueryItems) throws(RequestFailure) -> StreamOptions {
    let options = StreamOptions(
      stdin: query["input"] == "1", stdout: query["output"] == "1", stderr: query["error"] == "1",
      tty: query["tty"] == "1")
    guard options.stdin || options.stdout || options.stderr else {
      throw RequestFailure(400, "you must specify at least 1 of stdin, stdout, stderr")
    }
    return options
  }

  private static func ports(_ query: QueryItems) throws(RequestFailure) -> [Int] {
    var ports: [Int] = []
    for text in query.all("port").flatMap({ $0.split(separator: ",", omittingEmptySubsequences: false) }) {
      guard let port = UInt16(text), port > 0 else {
        throw RequestFailure(400, "unable to parse \(goQuoted(String(text))) as a port")
      }
      ports.append(Int(port))
    }
    guard !ports.isEmpty else { throw RequestFailure(400, "query parameter \"port\" is required") }
    guard ports.count <= 128 else {
      throw RequestFailure(400, "a WebSocket has channels for at most 128 ports")
    }
    return ports
  }

  private func connect(
    _ request: WebRequest, _ translation: StreamTranslation?, url: () async throws -> String
  ) async throws(RequestFailure) -> WebResponse {
    guard request.version == .http1, request.headers["upgrade"] != nil,
      request.headers.has("connection", token: "upgrade")
    else { throw RequestFailure(400, "Upgrade request required") }
    let location: String
    do { location = try await url() } catch { throw RequestFailure(500, "\(error)") }
    var outbound = try Self.request(to: location)
    outbound.method = request.method
    for (name, value) in request.headers.fields where Self.handshakeHeaders.contains(name) {
      outbound.headers.add(name, value)
    }
    translation?.rewrite(&outbound)
    do {
      let (response, tunnel) = try await client.tunnel(outbound)
      guard let tunnel else { return try await Self.refusal(response) }
      if let translation { return await translation.response(server: tunnel, headers: response.headers) }
      return .tunnel(status: 101, headers: response.headers) { await $0.join(tunnel) }
    } catch {
      throw RequestFailure(500, "error dialing the container runtime's streaming server: \(error)")
    }
  }

  /// Clients read from a refusal which protocols they may try.
  private static func refusal(_ response: WebClientResponse) async throws -> WebResponse {
    var headers = WebHeaders()
    for name in ["content-type", "x-accepted-stream-protocol-versions", "sec-websocket-version"] {
      for value in response.headers.all(name) { headers.add(name, value) }
    }
    let body = try await response.body.collect(upTo: 64 << 10)
    return .full(status: response.status >= 400 ? response.status : 502, headers: headers, body: body)
  }

  /// Parses `http://HOST:PORT/PATH`. The error leaves the URL out, because its path is a secret.
  static func request(to url: String) throws(RequestFailure) -> WebClientRequest {
    let scheme = "http://"
    let authority = url.dropFirst(scheme.count).prefix { $0 != "/" }
    guard url.hasPrefix(scheme), authority.endIndex < url.endIndex, let colon = authority.lastIndex(of: ":"),
      let port = UInt16(authority[colon...].dropFirst())
    else {
      throw RequestFailure(
        500,
        "the container runtime's streaming URL is not http://HOST:PORT/PATH: turn off TLS for its streams")
    }
    let host = authority[..<colon].drop { $0 == "[" }.prefix { $0 != "]" }
    return WebClientRequest(
      host: String(host), port: Int(port), secure: false, path: String(url[authority.endIndex...]),
      timeout: .seconds(30))
  }
}
