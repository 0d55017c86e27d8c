internal import DequeModule

/// The jobs that wait for workers, and how many threads each flow may ask for.
///
/// A turn is one flow's use of one thread for a few milliseconds. Turns wait for threads in the order of their
/// beginning, and the busy flows divide the cores. With 8 cores, a flow that is alone has 8 turns at once. A second
/// flow begins up to 4 at once, and the first is down to 4 as soon as its turns have ended. So a flow with a thousand
/// requests weighs as much as one with a few.
///
/// Invariant: each flow in `flows` has a turn, so no job is left behind.
struct TurnQueue<Job> {
  private struct Backlog {
    var jobs = Deque<Job>()
    var turns = 0
  }

  private let cores: Int
  private var flows: [FlowKey: Backlog] = [:]

  init(cores: Int) { self.cores = cores }

  var isIdle: Bool { flows.isEmpty }

  /// Returns the number of turns to begin for the flow.
  mutating func append(_ job: Job, to flow: FlowKey) -> Int {
    flows[flow, default: Backlog()].jobs.append(job)
    return beginTurns(of: flow)
  }

  mutating func popFirst(of flow: FlowKey) -> Job? { flows[flow]?.jobs.popFirst() }

  /// Returns the number of turns to begin for the flow.
  mutating func endTurn(of flow: FlowKey) -> Int {
    flows[flow]?.turns -= 1
    return beginTurns(of: flow)
  }

  private mutating func beginTurns(of flow: FlowKey) -> Int {
    guard let backlog = flows[flow] else { preconditionFailure("a turn has ended twice") }
    let share = (cores + flows.count - 1) / flows.count
    let count = max(0, min(backlog.jobs.count, share - backlog.turns))
    if backlog.turns + count == 0 { flows[flow] = nil } else { flows[flow]?.turns += count }
    return count
  }
}
