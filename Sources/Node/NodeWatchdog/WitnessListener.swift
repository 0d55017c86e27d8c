internal import KubeObject
internal import Netlink
package import SelfFencing

/// The sockets of a `FencingWitness`. It has none at rest.
package struct WitnessListener {
  private var sockets: [FencingWitness.Duty: FencingSocket] = [:]

  package init() {}

  /// Returns the duties for which it has listened since the last call, and heard nothing.
  package mutating func takeQuiet(among duties: [FencingWitness.Duty]) -> Set<FencingWitness.Duty> {
    let earlier = exchange(&sockets, with: [:])
    guard !duties.isEmpty, let own = try? InterfaceAddresses().list() else { return [] }
    var quiet: Set<FencingWitness.Duty> = []
    // Another machine may respond at an address that this one has lost.
    for duty in duties where own.contains(where: { $0.bytes == duty.address.bytes }) {
      if let socket = earlier[duty] {
        sockets[duty] = socket
        if socket.takeSilence() { quiet.insert(duty) }
      } else {
        sockets[duty] = try? FencingSocket(.listener, address: duty.address, promiseID: duty.promiseID)
      }
    }
    return quiet
  }
}
