internal import Bytes
internal import Checkers
internal import WatchCache

/// Writes, gets and lists a few objects, each time at any API server.
struct RequestClient {
  private static let names = ["a", "b", "c", "d", "e"]

  private let simulation: APISimulation
  private var random: SplitMix64
  /// The revision at which it has last seen each object.
  private var known: [String: Int64] = [:]

  init(_ simulation: APISimulation, random: SplitMix64) {
    self.simulation = simulation
    self.random = random
  }

  /// All clients wake at each full second, so that few requests give many races, and the caches also fall quiet.
  mutating func run() async {
    let runtime = simulation.runtime
    while !simulation.isOver {
      let second = Int(runtime.uptime / 1_000_000_000)
      if second.isMultiple(of: 3) {
        await race(for: Self.names[second % Self.names.count], deletes: second.isMultiple(of: 12))
      }
      for _ in 0..<2 {
        await runtime.pause(random.duration(upToMilliseconds: 10))
        let id = simulation.nextID()
        await perform(choose(value: "v\(id)"), id: id)
      }
      await runtime.pause(.nanoseconds(1_000_000_000 - runtime.uptime % 1_000_000_000))
    }
  }

  /// All clients read one object, and then send the same write, of which only one may succeed.
  private mutating func race(for name: String, deletes: Bool) async {
    await perform(.get(name, isConsistent: true), id: simulation.nextID())
    await perform(deletes ? .delete(name, ifRevision: known[name]) : update(name), id: simulation.nextID())
  }

  /// Like increments of a counter, all updates of one version have the same bytes.
  private func update(_ name: String) -> APIHistory.Request {
    let revision = known[name] ?? 1
    return .update(name, value: "after-\(revision)", ifRevision: revision)
  }

  private mutating func perform(_ request: APIHistory.Request, id: Int64) async {
    let invoked = simulation.runtime.uptime
    let outcome = await send(request)
    if case .object(let object) = outcome { known[object.name] = object.revision }
    simulation.record(.init(id: id, invoked: invoked, returned: simulation.runtime.uptime, request, outcome))
  }

  private mutating func choose(value: String) -> APIHistory.Request {
    let name = random.pick(Self.names)
    return switch random.below(10) {
    case 0, 1: .create(name, value: value)
    case 2: update(name)
    case 3: .update(name, value: value, ifRevision: known[name] ?? 1)
    case 4, 5: .patch(name, value: value)
    case 6: .delete(name, ifRevision: random.chance(0.5) ? known[name] : nil)
    case 7: .get(name, isConsistent: random.chance(0.8))
    default: .list(isConsistent: random.chance(0.8))
    }
  }

  private mutating func send(_ request: APIHistory.Request) async -> APIHistory.Outcome {
    if case .list(let isConsistent) = request { return await list(isConsistent ? .consistent : .any) }
    let replica = random.pick(simulation.replicas)
    let outcome = await replica.serve(request)
    await simulation.runtime.pause(random.duration(upToMilliseconds: 5))
    return replica.isStopped ? .unknown : outcome
  }

  /// Each page comes from any API server, as behind a load balancer.
  private mutating func list(_ version: VersionMatch) async -> APIHistory.Outcome {
    var request = ListRequest(
      scope: simulation.replicas[0].collection, version: version, limit: random.pick([0, 1, 2]))
    var pages: [APIHistory.Page] = []
    while true {
      let replica = random.pick(simulation.replicas)
      guard let page = try? await replica.cache.list(request), !replica.isStopped else {
        return pages.isEmpty ? .failed(.other) : .pages(pages, isComplete: false)
      }
      pages.append(.init(revision: page.revision, objects: page.items.map { replica.object($0.stored) }))
      await simulation.runtime.pause(random.duration(upToMilliseconds: 20))
      guard let next = page.continueKey else { return .pages(pages, isComplete: true) }
      (request.version, request.continueKey) = (.exact(pages[0].revision), next)
    }
  }
}
