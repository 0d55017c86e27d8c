internal import ComponentMetrics
internal import ContainerStatistics
internal import HTTP
internal import KubeObject
internal import KubeTypes
internal import Logging

/// Authenticates, authorizes and dispatches each request.
struct Routes: Sendable {
  private static let metricsType = "text/plain; version=0.0.4; charset=utf-8"

  let authenticator: KubeletAuthenticator
  /// nil allows everything.
  let authorizer: KubeletAuthorizer?
  let logs: LogEndpoint
  /// nil if `/logs` is turned off.
  let systemLogs: SystemLogEndpoint?
  let streams: StreamEndpoints
  let backend: any KubeletBackend
  let nodeName: String
  let servesDebugging: Bool
  let logger: Logger
  let health = HealthResults()

  func respond(to request: WebRequest) async -> WebResponse {
    do throws(RequestFailure) {
      let user = try await authenticator.user(of: request)
      let route = Route(path: request.path)
      let verbs = try route.verbs(method: request.method)
      for verb in verbs { try await authorizer?.authorize(user, to: verb, route.subresources) }
      if !servesDebugging, let refusal = route.refusalWithoutDebugging { throw refusal }
      request.trustConnection()
      return try await dispatch(request, to: route)
    } catch {
      logger.debug(
        "request failed",
        metadata: [
          "path": "\(request.path.prefix(256))", "status": "\(error.status)", "error": "\(error.message)",
        ])
      return error.response
    }
  }

  private func dispatch(_ request: WebRequest, to route: Route) async throws(RequestFailure) -> WebResponse {
    // The limit on a request's head bounds the query. A command must not lose arguments.
    let query = QueryItems(request.query, limit: .max)
    switch route {
    case .logs(let target): return try await logs.respond(target, query)
    case .exec(let target): return try await streams.exec(request, target, query)
    case .attach(let target): return try await streams.attach(request, target, query)
    case .portForward(let target): return try await streams.portForward(request, target, query)
    case .systemLogs(let path, let endsInSlash):
      guard let systemLogs else { throw RequestFailure(405, "logs endpoint is disabled.") }
      return try await systemLogs.respond(
        path: path, endsInSlash: endsInSlash, range: request.headers["range"])
    case .pods: return Self.list(await backend.pods())
    case .runningPods: return Self.list(await backend.runningPods())
    case .health:
      let problems = await checkHealth()
      let report = problems.map { "[-]\($0)\n" }.joined() + "healthz check failed\n"
      return problems.isEmpty ? .text(200, "ok") : .text(500, report)
    case .configuration:
      return Self.json(["kubeletconfig": backend.configuration()])
    case .metrics:
      return Self.metrics(await backend.metrics() + VolumeMetrics.page(of: backend.volumes()))
    case .resourceMetrics:
      return Self.metrics(ResourceMetrics.page(of: await backend.usage(onlyCPUAndMemory: true)))
    case .cadvisorMetrics: return try await cadvisorMetrics(request)
    case .probeMetrics: return Self.metrics(await backend.probeMetrics())
    case .healthMetrics:
      // Upstream shows only the results of requests for /healthz, and so nothing where nobody makes them.
      _ = await checkHealth()
      return Self.metrics(health.page)
    case .summary:
      let isBrief = query["only_cpu_and_memory"] == "true"
      var summary = StatsSummary(usage: await backend.usage(onlyCPUAndMemory: isBrief), nodeName: nodeName)
      if !isBrief {
        summary.networks = await backend.networks()
        summary.volumes = Dictionary(grouping: await backend.volumes(), by: \.podUID)
      }
      return Self.json(summary.json)
    case .unknown:
      throw RequestFailure(404, "404 page not found")
    }
  }

  private func checkHealth() async -> [String] {
    let problems = await backend.healthProblems()
    health.record("ping", of: "healthz", isHealthy: true)
    health.record("syncloop", of: "healthz", isHealthy: problems.isEmpty)
    return problems
  }

  private func cadvisorMetrics(_ request: WebRequest) async throws(RequestFailure) -> WebResponse {
    let page: CadvisorPage
    do {
      page = CadvisorPage(try await backend.snapshot())
    } catch {
      throw RequestFailure(500, "cannot measure the containers: \(error)")
    }
    let compresses = request.headers.has("accept-encoding", token: "gzip")
    var headers: WebHeaders = ["content-type": Self.metricsType, "vary": "Accept-Encoding"]
    if compresses { headers["content-encoding"] = "gzip" }
    return .stream(status: 200, headers: headers) { writer in
      let gzip = compresses ? GzipWriter(writer) : nil
      for piece in page { try await (gzip ?? writer).write(piece) }
      try await gzip?.finish()
    }
  }

  /// One pod at a time, because a tree of all pods would take many times the size of their text.
  private static func list(_ pods: [Pod]) -> WebResponse {
    .stream(status: 200, headers: ["content-type": "application/json"]) { writer in
      try await writer.write(Array(#"{"kind":"PodList","apiVersion":"v1","metadata":{},"items":["#.utf8))
      for (index, pod) in pods.enumerated() {
        try await writer.write((index == 0 ? [] : [UInt8(ascii: ",")]) + pod.json.encoded())
      }
      try await writer.write(Array("]}\n".utf8))
    }
  }

  private static func json(_ value: JSONValue) -> WebResponse {
    .full(status: 200, headers: ["content-type": "application/json"], body: value.encoded())
  }

  private static func metrics(_ page: [UInt8]) -> WebResponse {
    .full(status: 200, headers: ["content-type": metricsType], body: page)
  }
}
