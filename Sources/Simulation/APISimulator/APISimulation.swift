internal import Bytes
internal import Checkers
internal import KubeStorage

/// Runs three API servers over one store, with clients and faults, and checks the history of the clients.
package final class APISimulation: @unchecked Sendable {
  /// Far beyond all timeouts, so only a task that hangs is still running then.
  private static let gracePeriod = Duration.seconds(600)

  let runtime: VirtualRuntime
  private(set) var replicas: [Replica] = []
  private(set) var isOver = false
  private let scenario: APIScenario
  private let store = StoreModel()
  private let echo: ((String) -> Void)?
  private var random: SplitMix64
  private var history: APIHistory
  private var lastID: Int64 = 0
  private var hasFinished = false

  /// - echo: gets a line for each fault, request and watch.
  package static func run(_ scenario: APIScenario, echo: ((String) -> Void)? = nil) -> APIOutcome {
    let simulation = APISimulation(scenario, echo: echo)
    simulation.runtime.spawn { await simulation.direct() }
    simulation.runtime.run(for: .seconds(scenario.seconds) + gracePeriod)
    let history = simulation.history
    guard simulation.hasFinished else {
      let hang = Violation(checker: "API.Liveness", message: "a request or a watch never ended")
      return APIOutcome(history: history, violations: [hang])
    }
    return APIOutcome(history: history, violations: APIChecker.check(history))
  }

  private init(_ scenario: APIScenario, echo: ((String) -> Void)?) {
    self.scenario = scenario
    self.echo = echo
    random = SplitMix64(seed: ~scenario.seed)
    runtime = VirtualRuntime(random: random.split())
    history = APIHistory(start: store.revision)
  }

  /// Operations and watches are numbered together.
  func nextID() -> Int64 {
    lastID += 1
    return lastID
  }

  func record(_ operation: APIHistory.Operation) {
    history.operations.append(operation)
    tell("\(operation)")
  }

  func record(_ watch: APIHistory.Watch) {
    history.watches.append(watch)
    tell("watch \(watch.id) after revision \(watch.after) got \(watch.events.map(\.object.revision))")
  }

  private func tell(_ text: @autoclosure () -> String) {
    echo?("API at \(runtime.uptime / 1_000_000) ms: \(text())")
  }

  private func direct() async {
    replicas = (0..<3).map { _ in makeReplica() }
    let clients = (0..<7).map { index in
      let random = random.split()
      return runtime.spawn { [self] in
        if index < 4 {
          var client = RequestClient(self, random: random)
          await client.run()
        } else {
          var client = WatchClient(self, random: random)
          await client.run()
        }
      }
    }
    await injectFaults()
    isOver = true
    for client in clients { await client.value }
    for replica in replicas { replica.stop() }
    // Watches end in no fixed order.
    history.watches.sort { $0.id < $1.id }
    history.watches.append(storeLog())
    hasFinished = true
  }

  private func makeReplica() -> Replica {
    let connection = StoreConnection(store, runtime, random: random.split())
    return Replica(connection, random: &random)
  }

  private func injectFaults() async {
    let kinds = APIScenario.Fault.allCases.filter(scenario.faults.contains)
    var injected = 0
    for second in 0..<Int64(scenario.seconds) {
      // The clients are busy at the start of each second.
      await runtime.pause(
        .seconds(second) - .nanoseconds(runtime.uptime) + random.duration(upToMilliseconds: 60))
      if random.chance(0.5) { store.skipRevision() }
      if random.chance(0.1) {
        store.compact(to: store.revision - Int64(random.below(10)))
        tell("the store is compacted to revision \(store.compacted)")
      }
      guard !kinds.isEmpty, injected < scenario.maxFaults, random.chance(0.6) else { continue }
      injected += 1
      inject(random.pick(kinds), at: random.below(replicas.count))
    }
  }

  private func inject(_ fault: APIScenario.Fault, at index: Int) {
    tell("\(fault.rawValue) at server \(index)")
    let connection = replicas[index].connection
    switch fault {
    case .delay: connection.slowUntil = runtime.now + random.duration(upToMilliseconds: 4000)
    case .lostRequest: connection.lostRequests += 2
    case .lostResponse: connection.lostResponses += 2
    case .staleWatch: connection.stalledUntil = runtime.now + random.duration(upToMilliseconds: 6000)
    case .brokenWatch: connection.breakWatches()
    case .crash:
      replicas[index].stop()
      replicas[index] = makeReplica()
    }
  }

  /// Returns the store's own log as watch 0. It spans the history even if compaction has cut off all clients.
  private func storeLog() -> APIHistory.Watch {
    var watch = APIHistory.Watch(id: 0, after: history.start)
    for change in store.log {
      let revision = change.object.modRevision
      let before = store.object(change.object.key, at: revision - 1)
      var object = replicas[0].object(change.kind == .put ? change.object : before ?? change.object)
      object.revision = revision
      let kind: APIHistory.Event.Kind = change.kind == .delete ? .deleted : before == nil ? .added : .modified
      watch.events.append(.init(received: runtime.uptime, kind, object))
    }
    let end = APIHistory.Object(name: "", uid: "", revision: store.revision, value: "")
    watch.events.append(.init(received: runtime.uptime, .bookmark, end))
    return watch
  }
}
