import HTTP2
import Keyspace
import NIOCore

/// `/health`, `/livez` and `/readyz`, with etcd's parameters and status codes.
enum HealthPages {
  /// Returns nil if the path is none of these pages.
  static func respond(
    to request: PlainRequest, _ context: ServiceContext, on loop: any EventLoop
  ) -> EventLoopFuture<PlainResponse>? {
    if request.path == "/health" {
      let excluded = request.values(of: "exclude")
      if let alarm = context.ownAlarms.first(where: { !excluded.contains($0.name) }) {
        return loop.makeSucceededFuture(health(failure: "ALARM \(alarm.name)"))
      }
      return health(serializable: request.values(of: "serializable").first == "true", context, on: loop)
    }
    guard let checks = checks(for: request) else { return nil }
    let isVerbose = !request.values(of: "verbose").isEmpty
    // Releases have promised JSON for the two paths without parameters, where etcd has text.
    let isJSON = ["/livez", "/readyz"].contains(request.path) && (request.query ?? "").isEmpty
    return EventLoopFuture.whenAllSucceed(checks.map { $0.run(context, on: loop) }, on: loop).map { reasons in
      if isJSON { return health(failure: reasons.compactMap { $0 }.first) }
      let lines = zip(checks, reasons).map { check, reason in
        reason.map { "[-]\(check.rawValue) failed: \($0)\n" } ?? "[+]\(check.rawValue) ok\n"
      }
      guard reasons.allSatisfy({ $0 == nil }) else {
        return PlainResponse(status: 503, text: lines.joined() + "\n")
      }
      return PlainResponse(status: 200, text: (isVerbose ? lines.joined() : "") + "ok\n")
    }
  }

  private static func checks(for request: PlainRequest) -> [HealthCheck]? {
    for (root, checks) in [("/livez", HealthCheck.liveness), ("/readyz", HealthCheck.readiness)] {
      if request.path == root {
        let excluded = request.values(of: "exclude")
        return checks.filter { !excluded.contains($0.rawValue) }
      }
      if let check = checks.first(where: { request.path == "\(root)/\($0.rawValue)" }) { return [check] }
    }
    return nil
  }

  private static func health(
    serializable: Bool, _ context: ServiceContext, on loop: any EventLoop
  ) -> EventLoopFuture<PlainResponse> {
    guard serializable || context.hasLeader else {
      return loop.makeSucceededFuture(health(failure: "RAFT NO LEADER"))
    }
    let check: HealthCheck = serializable ? .serializableRead : .linearizableRead
    return check.run(context, on: loop).map { health(failure: $0.map { "RANGE ERROR:\($0)" }) }
  }

  private static func health(failure: String?) -> PlainResponse {
    // A reason may quote an error of the store, so what JSON would have to escape is dropped.
    let reason = String((failure ?? "").unicodeScalars.filter { $0 >= " " && $0 != "\"" && $0 != "\\" })
    return PlainResponse(
      status: failure == nil ? 200 : 503, contentType: "application/json",
      text: "{\"health\":\"\(failure == nil)\",\"reason\":\"\(reason)\"}")
  }
}

extension PlainRequest {
  /// The values of a query parameter, in order. A parameter without `=` has an empty value.
  fileprivate func values(of name: String) -> [String] {
    (query ?? "").split(separator: "&").compactMap { parameter in
      let parts = parameter.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      return parts[0] == name ? String(parts.count > 1 ? parts[1] : "") : nil
    }
  }
}
