internal import ControllerRuntime
internal import KubeObject
internal import NodeLiveness

/// A `NeighborWatch` that is driven as `NeighborPinger` does it, with a `PingNetwork` in place of the sockets.
struct ConnectedNeighborWatch: Component {
  private let node: String
  /// A simulation runs on one thread.
  private nonisolated(unsafe) let network: PingNetwork
  private var watch: NeighborWatch
  private var responders: [IPAddress] = []
  private(set) var deadline: Duration? = Duration.zero

  init(_ node: String, _ network: PingNetwork) {
    self.node = node
    self.network = network
    watch = NeighborWatch(nodeName: node)
    watch.setAddresses(network.addresses.mapValues { [$0] })
  }

  mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput] {
    guard case .timer = input else { return watch.handle(input, at: time) }
    let (pings, outputs) = watch.tick(responders: responders, at: time.uptime)
    responders = pings.filter { network.ping($0, from: node, at: time.uptime) }
    deadline = watch.nextTick
    return outputs
  }
}
