import ClusterControl
import Host
import StoreMonitor
import Synchronization

/// What a dashboard shows and controls. Any part may be absent.
///
/// Requests read the monitors' latest views, so the number of open pages does not change the cluster's load.
final class ObservedCluster: Sendable {
  /// The response to `GET /api/state`.
  struct State: Encodable {
    /// In Unix milliseconds.
    var now: Int64
    var store: StoreView?
    var kubernetes: LayerJSON?
    var control: ControlView?
  }

  private let store: StoreMonitor?
  private let layer: (any DashboardLayer)?
  let controls: ClusterControls?
  /// This stream has no elements, and ends with the first request for the state.
  private let firstRequest = AsyncStream.makeStream(of: Void.self)
  private let wasRequested = Atomic(false)

  init(store: StoreMonitor? = nil, layer: (any DashboardLayer)? = nil, controls: ClusterControls? = nil) {
    self.store = store
    self.layer = layer
    self.controls = controls
  }

  func state(_ page: NodePage) -> State {
    firstRequest.continuation.finish()
    wasRequested.store(true, ordering: .relaxed)
    let control = controls?.view()
    let running = Set((control?.processes ?? []).filter { $0.state == .running }.map(\.name))
    return State(
      now: Clocks.unixMilliseconds, store: store?.view, kubernetes: layer?.view(page, running: running),
      control: control)
  }

  /// Returns when the task is cancelled, or when the cluster of `tern up` is gone.
  func run() async {
    await withTaskGroup(of: Void.self) { group in
      if let store { group.addTask { await store.run { self.wasRequested.load(ordering: .relaxed) } } }
      if let controls { group.addTask { await controls.run() } }
      if let layer {
        group.addTask {
          // A watch of all pods costs the API servers too much to keep for a page that nobody opens.
          for await _ in self.firstRequest.stream {}
          if !Task.isCancelled { await layer.watch() }
        }
      }
      await group.next()
      group.cancelAll()
    }
  }
}

extension Clocks {
  static var unixMilliseconds: Int64 { Int64(realtimeNanoseconds() / 1_000_000) }
}
