internal import ControllerRuntime
internal import HostNetworking
internal import KubeObject
internal import KubeTypes
internal import NodeLiveness
internal import SelfFencing

/// A component whose `NeighborWatch` and `FencingWitness` get their packets from a `NeighborPinger`.
protocol NeighborObserver: HostedComponent {
  var neighbors: NeighborWatch { get set }
  var witness: FencingWitness { get set }
}

extension NeighborObserver {
  /// Passes a response on to the one of the two that has sent the request.
  mutating func receiveAsObserver(_ response: APIResponse, to id: RequestID, at time: ComponentTime)
    -> [ComponentOutput]
  {
    switch Requester.origin(of: id) {
    case (.neighbors, let id):
      return Requester.neighbors.tag(neighbors.handle(.response(id, response), at: time))
    case (.witness, let id):
      return Requester.witness.tag(witness.receive(response, to: id, at: time.uptime))
    case (.agent, _): preconditionFailure("the agent handles its own responses")
    }
  }
}

extension NodeNetworkAgent: NeighborObserver {}

extension Node {
  /// Its address in each IP family.
  var nextHops: [IPAddress] { [nextHop(for: .v4), nextHop(for: .v6)].compactMap { $0 } }
}
