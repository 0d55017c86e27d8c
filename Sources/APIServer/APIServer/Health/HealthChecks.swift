internal import Synchronization

/// Whether a replica lives and whether it should be asked, check by check, as upstream's `/livez`, `/readyz`
/// and `/healthz` tell it.
final class HealthChecks: Sendable {
  struct Check: Sendable {
    enum Scope: Sendable {
      /// A failure calls for a restart, too.
      case life
      /// A failure calls for patience.
      case readiness
    }

    let name: String
    let scope: Scope
    /// Why not, or nil. Asked at each probe, so it has to be cheap.
    let failure: @Sendable () -> String?

    init(_ name: String, _ scope: Scope, failure: @escaping @Sendable () -> String?) {
      self.name = name
      self.scope = scope
      self.failure = failure
    }
  }

  enum Endpoint: String, Sendable, CaseIterable {
    case livez
    case readyz
    case healthz
  }

  struct Response: Sendable, Equatable {
    var code: Int
    var text: String
  }

  private let checks: Mutex<[Check]>

  init(_ checks: [Check] = []) {
    self.checks = Mutex([Check("ping", .life) { nil }, Check("log", .life) { nil }] + checks)
  }

  func add(_ check: Check) { checks.withLock { $0.append(check) } }

  /// `path` as `/readyz` or `/readyz/etcd`; nil when it names no endpoint or no check of it.
  func respond(path: String, query: QueryItems) -> Response? {
    let parts = path.split(separator: "/", omittingEmptySubsequences: true).map(String.init)
    guard let first = parts.first, let endpoint = Endpoint(rawValue: first), parts.count <= 3 else {
      return nil
    }
    let all = checks.withLock { $0 }.filter {
      endpoint == .readyz || $0.scope == .life || endpoint == .healthz
    }
    if parts.count > 1 {
      let name = parts[1...].joined(separator: "/")
      guard let check = all.first(where: { $0.name == name }) else { return nil }
      guard let reason = check.failure() else { return Response(code: 200, text: "ok") }
      return Response(code: 500, text: "internal server error: \(reason)\n")
    }
    return summary(endpoint, all, query)
  }

  private func summary(_ endpoint: Endpoint, _ checks: [Check], _ query: QueryItems) -> Response {
    let excluded = Set(query.all("exclude"))
    var lines = ""
    var failed: [String] = []
    for check in checks {
      if excluded.contains(check.name) {
        lines += "[+]\(check.name) excluded: ok\n"
      } else if check.failure() == nil {
        lines += "[+]\(check.name) ok\n"
      } else {
        // Whoever may not ask for a check by its name learns no reason.
        failed.append(check.name)
        lines += "[-]\(check.name) failed: reason withheld\n"
      }
    }
    guard failed.isEmpty else {
      return Response(code: 500, text: lines + "\(endpoint.rawValue) check failed\n")
    }
    guard query["verbose"] != nil else { return Response(code: 200, text: "ok") }
    return Response(code: 200, text: lines + "\(endpoint.rawValue) check passed\n")
  }
}
