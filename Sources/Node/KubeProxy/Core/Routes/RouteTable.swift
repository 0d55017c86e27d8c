internal import KubeObject

/// The route of each frontend. Several Services can claim one frontend, because anyone may list any external IP.
///
/// Invariant: each list of claims is sorted by precedence and is not empty, and `frontends` is their inverse.
struct RouteTable: Sendable {
  private struct Claim {
    var service: ObjectKey
    var route: Route

    /// An external IP cannot take over an allocated address. Otherwise names decide, so that all nodes agree.
    var precedence: (Int, ObjectKey) { (route.kind == .clusterIP ? 0 : route.isAllocated ? 1 : 2, service) }
  }

  private var claims: [Frontend: [Claim]] = [:]
  private var frontends: [ObjectKey: [Frontend]] = [:]
  /// What the touched frontends had at the last `takeChanges`.
  private var previous: [Frontend: Route?] = [:]

  var count: Int { claims.count }

  /// All routes, as changes to an empty table.
  var all: [RouteChange] {
    claims.keys.sorted().map { RouteChange(frontend: $0, new: self[$0]) }
  }

  subscript(frontend: Frontend) -> Route? { claims[frontend]?.first?.route }

  /// Replaces the Service's routes. If it has a frontend twice, the first route counts.
  mutating func set(_ routes: [(Frontend, Route)], of service: ObjectKey) {
    for frontend in frontends[service] ?? [] {
      modify(frontend) { $0.removeAll { $0.service == service } }
    }
    for (frontend, route) in routes {
      modify(frontend) { claims in
        guard !claims.contains(where: { $0.service == service }) else { return }
        let claim = Claim(service: service, route: route)
        claims.insert(claim, at: claims.firstIndex { claim.precedence < $0.precedence } ?? claims.count)
      }
    }
    frontends[service] = routes.isEmpty ? nil : routes.map(\.0)
  }

  mutating func takeChanges() -> [RouteChange] {
    defer { previous = [:] }
    return previous.keys.sorted()
      .map { RouteChange(frontend: $0, old: previous[$0] ?? nil, new: self[$0]) }
      .filter { $0.old != $0.new }
  }

  private mutating func modify(_ frontend: Frontend, _ change: (inout [Claim]) -> Void) {
    if previous.index(forKey: frontend) == nil { previous.updateValue(self[frontend], forKey: frontend) }
    var list = claims[frontend] ?? []
    change(&list)
    claims[frontend] = list.isEmpty ? nil : list
  }
}
