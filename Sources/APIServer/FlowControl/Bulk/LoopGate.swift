internal import NIOCore
internal import Synchronization

/// Holds turns back until their event loop has run out of tasks, and so has read from its sockets.
final class LoopGate: Sendable {
  private let loop: any EventLoop
  /// The turns whose output the loop has yet to send, and those that wait for the gate to open.
  private let state = Mutex<(arriving: Int, held: [@Sendable () -> Void])>((0, []))

  init(_ loop: any EventLoop) { self.loop = loop }

  func pass(_ proceed: @escaping @Sendable () -> Void) {
    state.withLock { $0.arriving += 1 }
    // Twice, because a write on the loop schedules its flush as another task.
    loop.execute { self.loop.execute { self.hold(proceed) } }
  }

  private func hold(_ proceed: @escaping @Sendable () -> Void) {
    let isLast = state.withLock { state in
      state.arriving -= 1
      state.held.append(proceed)
      return state.arriving == 0
    }
    guard isLast else { return }
    // The loop waits for a timer in the same call that reports its sockets.
    loop.scheduleTask(in: .microseconds(20)) {
      let released = self.state.withLock { $0.arriving == 0 ? exchange(&$0.held, with: []) : [] }
      for proceed in released { proceed() }
    }
  }
}
