package import ControllerRuntime
internal import HostNetworking
internal import KubeObject
internal import KubeTypes
internal import NodeLiveness
internal import SelfFencing

/// An arbiter's part in noticing a lost node: the pings of `NodeNetworkAgent` without its network.
///
/// A verdict needs two neighbors that agree, so two masters alone would wait 50 s for each other's Lease. With the
/// arbiter, the ring has three members. It has no tunnels, and so pings the nodes' own addresses.
package struct ArbiterAgent: NeighborObserver {
  private var addresses: [String: [IPAddress]] = [:]
  var neighbors: NeighborWatch
  var witness: FencingWitness

  package init(nodeName: String) {
    neighbors = NeighborWatch(nodeName: nodeName)
    witness = FencingWitness(nodeName: nodeName)
  }

  package var deadline: Duration? { nil }

  package mutating func takeEffects() -> [Never] { [] }

  package mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput] {
    switch input {
    case .started: return neighbors.handle(input, at: time)
    case .watch(_, let update):
      if NodeNetworkAgent.apply(update, to: &addresses, entry: { (Node($0).name, Node($0).nextHops) }) {
        neighbors.setAddresses(addresses)
      }
      witness.apply(update)
      return Requester.neighbors.tag(neighbors.handle(input, at: time))
    case .response(let id, let response): return receiveAsObserver(response, to: id, at: time)
    case .timer, .becameLeader, .lostLeadership: return []
    }
  }
}
