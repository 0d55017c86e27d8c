internal import HTTP
internal import KubeObject
internal import KubeTypes
internal import Logging

/// Authenticates, authorizes and dispatches each request.
struct Routes: Sendable {
  let authenticator: KubeletAuthenticator
  /// nil allows everything.
  let authorizer: KubeletAuthorizer?
  let logs: LogEndpoint
  let streams: StreamEndpoints
  let backend: any KubeletBackend
  let nodeName: String
  let servesDebugging: Bool
  let logger: Logger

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
    case .pods:
      // One pod at a time, because a tree of all pods would take many times the size of their text.
      let pods = await backend.pods()
      return .stream(status: 200, headers: ["content-type": "application/json"]) { writer in
        try await writer.write(Array(#"{"kind":"PodList","apiVersion":"v1","metadata":{},"items":["#.utf8))
        for (index, pod) in pods.enumerated() {
          try await writer.write((index == 0 ? [] : [UInt8(ascii: ",")]) + pod.json.encoded())
        }
        try await writer.write(Array("]}\n".utf8))
      }
    case .health:
      let problems = await backend.healthProblems()
      let report = problems.map { "[-]\($0)\n" }.joined() + "healthz check failed\n"
      return problems.isEmpty ? .text(200, "ok") : .text(500, report)
    case .configuration:
      return Self.json(["kubeletconfig": backend.configuration()])
    case .metrics:
      return Self.metrics(await backend.metrics())
    case .resourceMetrics:
      return Self.metrics(ResourceMetrics.page(of: await backend.usage(onlyCPUAndMemory: true)))
    case .summary:
      let usage = await backend.usage(onlyCPUAndMemory: query["only_cpu_and_memory"] == "true")
      return Self.json(StatsSummary(usage: usage, nodeName: nodeName).json)
    case .unknown:
      throw RequestFailure(404, "404 page not found")
    }
  }

  private static func json(_ value: JSONValue) -> WebResponse {
    .full(status: 200, headers: ["content-type": "application/json"], body: value.encoded())
  }

  private static func metrics(_ page: [UInt8]) -> WebResponse {
    .full(status: 200, headers: ["content-type": "text/plain; version=0.0.4; charset=utf-8"], body: page)
  }
}
