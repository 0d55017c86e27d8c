import Dashboard
import KubeObject
import Logging
import MachineFailover
import Synchronization

/// Runs one round of `tern failover --node` at a time, and keeps the state of the last.
final class NodeControl: Sendable {
  private struct State {
    var view = NodeLoss()
    var task: Task<Void, Never>?
  }

  private let dataDirectory: String
  private let logger: Logger
  private let state = Mutex(State())

  init(dataDirectory: String, logger: Logger) {
    self.dataDirectory = dataDirectory
    self.logger = logger
  }

  var view: NodeLoss { state.withLock { $0.view } }

  func loseNode() throws(Refusal) {
    let run: NodeRun
    do {
      run = try NodeRun(dataDirectory: dataDirectory) { [logger] line in logger.info("\(line)") }
    } catch {
      throw Refusal(409, error.explanation)
    }
    try state.withLock { state throws(Refusal) in
      guard !state.view.isRunning else {
        throw Refusal(409, "A node is being cut off already. Try again when it is back.")
      }
      state.view = NodeLoss(isRunning: true)
      state.task = Task { await self.measure(run) }
    }
    logger.notice("action", metadata: ["action": "lose-node"])
  }

  /// Returns when the node is restored.
  func shutdown() async {
    guard let task = state.withLock({ $0.task }) else { return }
    task.cancel()
    await task.value
  }

  private func measure(_ run: NodeRun) async {
    do {
      _ = try await run.loseNode { round in state.withLock { $0.view.round = LayerJSON(round) } }
    } catch {
      let problem = error.explanation
      state.withLock { $0.view.problem = problem }
    }
    state.withLock { $0.view.isRunning = false }
  }
}
