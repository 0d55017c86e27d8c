internal import ComponentMetrics
internal import HTTP
internal import KubeObject
internal import Synchronization

/// Whether a replica lives and whether it should be asked, check by check, as upstream's `/livez`, `/readyz`
/// and `/healthz` tell it.
final class HealthChecks: Sendable {
  struct Check: Sendable {
    enum Scope: Sendable {
      /// A failure calls for a restart, too.
      case life
      /// `/livez` excludes it, because a restart would not mend a failure.
      case readiness
    }

    let name: String
    let scope: Scope
    /// Why not, or nil. Asked at each probe, so it has to be cheap.
    let failure: @Sendable () -> String?
    /// The checks that this one only summarizes. To exclude it is to exclude them.
    private(set) var sources: [String] = []

    init(_ name: String, _ scope: Scope, failure: @escaping @Sendable () -> String?) {
      self.name = name
      self.scope = scope
      self.failure = failure
    }

    init(_ name: String, summarizing checks: [Check]) {
      self.init(name, .readiness) {
        // Not `lazy.compactMap`, which asks a check twice, and traps if it has recovered in between.
        for check in checks {
          if let reason = check.failure() { return reason }
        }
        return nil
      }
      sources = checks.map(\.name)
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

  private static let informerSync = "informer-sync"

  private struct Checks {
    var added = [
      Check("ping", .life) { nil }, Check("log", .life) { nil }, Check("shutdown", .readiness) { nil },
    ]
    /// Derived from `added`, and kept because every balancer asks each second.
    var byEndpoint: [Endpoint: [Check]] = [:]
  }

  private let checks = Mutex(Checks())
  private let results = HealthResults()

  /// Replaces the check of the same name, if there is one.
  func add(_ check: Check) {
    checks.withLock { checks in
      checks = Checks(added: checks.added.filter { $0.name != check.name } + [check])
    }
  }

  private func checks(of endpoint: Endpoint) -> [Check] {
    checks.withLock { checks in
      let list = checks.byEndpoint[endpoint] ?? Self.checks(of: endpoint, among: checks.added)
      checks.byEndpoint[endpoint] = list
      return list
    }
  }

  /// The checks of an endpoint, with those that Kubernetes has under further names.
  private static func checks(of endpoint: Endpoint, among added: [Check]) -> [Check] {
    var all = added
    let aliases = UpstreamChecks.aliases(of: all)
    guard endpoint != .livez else {
      return all.filter { $0.name != "shutdown" && !$0.name.hasPrefix(Self.informerSync) } + aliases
    }
    let informers = all.filter { $0.name.hasPrefix(Self.informerSync) }
    all.append(Check(Self.informerSync, summarizing: informers))
    if endpoint == .readyz, let etcd = all.first(where: { $0.name == "etcd" }) {
      all.append(Check("etcd-readiness", .readiness, failure: etcd.failure))
    }
    return all + aliases
  }

  /// The path of each single check.
  var paths: [String] {
    Endpoint.allCases.flatMap { endpoint in checks(of: endpoint).map { "/\(endpoint.rawValue)/\($0.name)" } }
  }

  /// `path` as `/readyz` or `/readyz/etcd`; nil when it names no endpoint or no check of it.
  func respond(path: String, query: QueryItems) -> Response? {
    let parts = path.split(separator: "/", omittingEmptySubsequences: true).map(String.init)
    guard let first = parts.first, let endpoint = Endpoint(rawValue: first) else { return nil }
    guard parts.count > 1 else { return summary(endpoint, query) }
    let name = parts[1...].joined(separator: "/")
    guard let check = checks(of: endpoint).first(where: { $0.name == name }) else { return nil }
    guard let reason = check.failure() else { return Response(code: 200, text: "ok") }
    return Response(code: 500, text: "internal server error: \(reason)\n")
  }

  private func summary(_ endpoint: Endpoint, _ query: QueryItems) -> Response {
    let checks = checks(of: endpoint)
    let excluded = Set(query.all("exclude"))
    let outcomes = checks.map { $0.failure() == nil }
    // Every balancer asks this each second, and its response has no line for each check.
    if excluded.isEmpty, query["verbose"] == nil, !outcomes.contains(false) {
      for check in checks { results.record(check.name, of: endpoint.rawValue, isHealthy: true) }
      return Response(code: 200, text: "ok")
    }
    let covered = Set(checks.filter { excluded.contains($0.name) }.flatMap(\.sources)).union(excluded)
    var lines = ""
    var hasFailed = false
    for (check, isHealthy) in zip(checks, outcomes) {
      let isExcluded =
        covered.contains { check.name == $0 || check.name.hasPrefix($0 + "/") }
        || (check.name == "etcd-readiness" && excluded.contains("etcd"))
        || (!isHealthy && check.sources.contains(where: covered.contains))
      if !isExcluded { results.record(check.name, of: endpoint.rawValue, isHealthy: isHealthy) }
      if isExcluded || (!isHealthy && endpoint == .livez && check.scope == .readiness) {
        lines += "[+]\(check.name) excluded: ok\n"
      } else if isHealthy {
        lines += "[+]\(check.name) ok\n"
      } else {
        // Whoever may not ask for a check by its name learns no reason.
        hasFailed = true
        lines += "[-]\(check.name) failed: reason withheld\n"
      }
    }
    let unknown = excluded.subtracting(checks.map(\.name)).sorted().map { goQuoted($0) }
    if !unknown.isEmpty {
      lines +=
        "warn: some health checks cannot be excluded: no matches for \(unknown.joined(separator: ","))\n"
    }
    if hasFailed { return Response(code: 500, text: lines + "\(endpoint.rawValue) check failed\n") }
    guard query["verbose"] != nil else { return Response(code: 200, text: "ok") }
    return Response(code: 200, text: lines + "\(endpoint.rawValue) check passed\n")
  }

  /// The page of `/metrics/slis`.
  var metrics: [UInt8] { results.page }
}
