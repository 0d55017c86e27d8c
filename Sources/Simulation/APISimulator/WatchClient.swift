internal import Bytes
internal import Checkers
internal import WatchCache

/// Watches as an informer does: it begins with the state, resumes at any API server, and begins anew if its
/// revision has expired.
struct WatchClient {
  private let simulation: APISimulation
  private var random: SplitMix64
  /// The revision to resume after, or nil to begin with the state.
  private var position: Int64?

  init(_ simulation: APISimulation, random: SplitMix64) {
    self.simulation = simulation
    self.random = random
  }

  mutating func run() async {
    while !simulation.isOver {
      // A cache ends its watches in no fixed order, so each client waits before it touches anything shared.
      await simulation.runtime.pause(random.duration(upToMilliseconds: random.pick([20, 3000])))
      await watch(at: random.pick(simulation.replicas))
    }
  }

  private mutating func watch(at replica: Replica) async {
    let runtime = simulation.runtime
    let (id, invoked) = (simulation.nextID(), runtime.uptime)
    var watch = position.map { APIHistory.Watch(id: id, after: $0) }
    var state: [APIHistory.Object] = []
    do throws(CacheFailure) {
      let start: WatchRequest.Start = position.map { .after($0) } ?? .state(.consistent, endBookmark: true)
      let watcher = try await replica.cache.watch(
        WatchRequest(scope: replica.collection, start: start, bookmarks: true))
      let timeout = random.duration(upToMilliseconds: 8000)
      runtime.spawn {
        await runtime.pause(timeout)
        watcher.cancel()
      }
      while let batch = try await watcher.next() {
        for event in batch.map({ translate($0, replica) }) {
          if watch != nil {
            watch?.events.append(event)
          } else if event.kind == .bookmark {
            // The initial events are a consistent list at the revision of the bookmark that ends them.
            let page = APIHistory.Page(revision: event.object.revision, objects: state)
            simulation.record(
              .init(
                id: id, invoked: invoked, returned: runtime.uptime, .list(isConsistent: true),
                .pages([page], isComplete: true)))
            watch = APIHistory.Watch(id: id, after: page.revision)
          } else {
            state.append(event.object)
          }
        }
        await runtime.pause(random.duration(upToMilliseconds: random.chance(0.05) ? 3000 : 10))
      }
    } catch .expired {
      if let watch { simulation.record(watch) }
      position = nil
      return
    } catch {
      // After any other failure the client resumes where it was.
    }
    guard let watch else { return }
    simulation.record(watch)
    position = watch.events.last?.object.revision ?? watch.after
  }

  private func translate(_ event: CacheEvent, _ replica: Replica) -> APIHistory.Event {
    let now = simulation.runtime.uptime
    switch event {
    case .added(let object): return .init(received: now, .added, replica.object(object.stored))
    case .modified(let object), .replaced(_, let object):
      return .init(received: now, .modified, replica.object(object.stored))
    case .deleted(let last, let revision):
      var object = replica.object(last.stored)
      object.revision = revision
      return .init(received: now, .deleted, object)
    case .bookmark(let revision, _):
      return .init(received: now, .bookmark, .init(name: "", uid: "", revision: revision, value: ""))
    }
  }
}
