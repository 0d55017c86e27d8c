internal import KubeObject
internal import Primitives

/// The route of each frontend. Several Services can claim one frontend, because anyone may list any external IP.
///
/// Invariant: each list of claims is sorted by precedence and is not empty, and `frontends` is their inverse.
struct RouteTable: Sendable {
  private struct Claim {
    var service: ObjectKey
    var route: Route
  }

  private var claims: [Frontend: [Claim]] = [:]
  private var frontends: [ObjectKey: [(frontend: Frontend, rank: Int)]] = [:]
  /// What the touched frontends had at the last `takeChanges`.
  private var previous: [Frontend: Route?] = [:]

  var count: Int { claims.count }

  /// All routes, as changes to an empty table.
  var all: [RouteChange] {
    claims.keys.sorted().map { RouteChange(frontend: $0, new: self[$0]) }
  }

  subscript(frontend: Frontend) -> Route? { claims[frontend]?.first?.route }

  /// The Services that have a route.
  var services: [ObjectKey] { Array(frontends.keys) }

  /// All that the Service claims, also where another takes precedence.
  func routes(of service: ObjectKey) -> [(Frontend, Route)] {
    (frontends[service] ?? []).map { frontend, rank in
      let list = claims[frontend] ?? []
      return (frontend, list[Self.position(of: service, rank: rank, in: list)].route)
    }
  }

  /// Replaces the Service's routes. If it has a frontend twice, the first route of the best rank counts.
  mutating func set(_ routes: [(Frontend, Route)], of service: ObjectKey) {
    for (frontend, rank) in frontends[service] ?? [] {
      modify(frontend) { claims in _ = claims.remove(at: Self.position(of: service, rank: rank, in: claims)) }
    }
    var claimed: [(frontend: Frontend, rank: Int)] = []
    for (frontend, route) in routes {
      modify(frontend) { claims in
        let index = Self.position(of: service, rank: route.rank, in: claims)
        if index < claims.count, claims[index].service == service, claims[index].route.rank == route.rank {
          return
        }
        claims.insert(Claim(service: service, route: route), at: index)
        claimed.append((frontend, route.rank))
      }
    }
    frontends[service] = claimed.isEmpty ? nil : claimed
  }

  mutating func takeChanges() -> [RouteChange] {
    defer { previous = [:] }
    return previous.map { RouteChange(frontend: $0.key, old: $0.value, new: self[$0.key]) }
      .filter { $0.old != $0.new }.sorted { $0.frontend < $1.frontend }
  }

  private mutating func modify(_ frontend: Frontend, _ change: (inout [Claim]) -> Void) {
    if previous.index(forKey: frontend) == nil { previous.updateValue(self[frontend], forKey: frontend) }
    var list = claims.removeValue(forKey: frontend) ?? []
    change(&list)
    if !list.isEmpty { claims[frontend] = list }
  }

  /// A binary search, because thousands of Services can claim one frontend. Among equal ranks names decide, so that
  /// all nodes agree.
  private static func position(of service: ObjectKey, rank: Int, in claims: [Claim]) -> Int {
    claims.partitioningIndex { ($0.route.rank, $0.service) >= (rank, service) }
  }
}

extension Route {
  /// The lowest takes precedence, so an external IP cannot take over an allocated address.
  fileprivate var rank: Int { kind == .clusterIP ? 0 : isAllocated ? 1 : 2 }
}
