internal import Synchronization

/// Whether a replica lives and whether it should be asked, check by check, as upstream's `/livez`, `/readyz`
/// and `/healthz` tell it.
package final class HealthChecks: Sendable {
  package struct Check: Sendable {
    package enum Scope: Sendable {
      /// A failure calls for a restart, too.
      case life
      /// A failure calls for patience.
      case readiness
    }

    package let name: String
    package let scope: Scope
    /// Why not, or nil. Asked at each probe, so it has to be cheap.
    package let failure: @Sendable () -> String?

    package init(_ name: String, _ scope: Scope, failure: @escaping @Sendable () -> String?) {
      self.name = name
      self.scope = scope
      self.failure = failure
    }
  }

  package enum Endpoint: String, Sendable, CaseIterable {
    case livez
    case readyz
    case healthz
  }

  package struct Answer: Sendable, Equatable {
    package var code: Int
    package var text: String
  }

  private let checks: Mutex<[Check]>

  package init(_ checks: [Check] = []) {
    self.checks = Mutex([Check("ping", .life) { nil }, Check("log", .life) { nil }] + checks)
  }

  package func add(_ check: Check) { checks.withLock { $0.append(check) } }

  /// `path` as `/readyz` or `/readyz/etcd`; nil when it names no endpoint or no check of it.
  package func answer(path: String, query: QueryItems) -> Answer? {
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
      guard let reason = check.failure() else { return Answer(code: 200, text: "ok") }
      return Answer(code: 500, text: "internal server error: \(reason)\n")
    }
    return summary(endpoint, all, query)
  }

  private func summary(_ endpoint: Endpoint, _ checks: [Check], _ query: QueryItems) -> Answer {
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
      return Answer(code: 500, text: lines + "\(endpoint.rawValue) check failed\n")
    }
    guard query["verbose"] != nil else { return Answer(code: 200, text: "ok") }
    return Answer(code: 200, text: lines + "\(endpoint.rawValue) check passed\n")
  }
}
