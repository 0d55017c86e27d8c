import HTTP2
import Metrics
import NIOCore

/// What plain HTTP shows on the metrics address, and on the client address beside gRPC as etcd does:
/// `/version`, `/metrics` and the `HealthPages`.
enum StatusPages {
  static func responder(_ context: ServiceContext, loops: any EventLoopGroup) -> PlainHTTPResponder {
    { request, answer in
      guard let health = HealthPages.respond(to: request, context, on: loops.any()) else {
        return answer(respond(to: request, context))
      }
      health.whenSuccess(answer)
    }
  }

  static func respond(to request: PlainRequest, _ context: ServiceContext) -> PlainResponse {
    switch request.path {
    case "/version":
      PlainResponse(
        status: 200, contentType: "application/json",
        text: "{\"etcdserver\":\"\(context.version)\",\"etcdcluster\":\"\(context.version)\"}")
    case "/metrics":
      PlainResponse(
        status: 200, contentType: "text/plain; version=0.0.4; charset=utf-8",
        text: context.metrics.registry.text())
    default:
      PlainResponse(status: 404, text: "404: not found; try /health, /livez, /readyz, /version or /metrics\n")
    }
  }
}
