internal import ComponentHost
internal import ControllerRuntime
internal import KubeObject
internal import NIOCore
internal import NodeLiveness
internal import NodeWatchdog
internal import SelfFencing

/// Sends the pings of the agent's `NeighborWatch` and listens for its `FencingWitness`, until the agent stops.
///
/// `@unchecked Sendable`: the state belongs to the loop of `link`.
final class NeighborPinger<Agent: NeighborObserver>: @unchecked Sendable {
  private let link: ComponentLink<Agent>
  private var probes: [KernelProbe] = []
  private var listener = WitnessListener()
  private var hasWarned = false

  init(_ link: ComponentLink<Agent>) { self.link = link }

  func tick() {
    link.send { [self] agent, time in
      let targets = agent.neighbors.targets
      probes.removeAll { !targets.contains($0.target) }
      let responders = probes.compactMap { $0.takeResponses() ? $0.target : nil }
      let (pings, outputs) = agent.neighbors.tick(responders: responders, at: time.uptime)
      link.loop.scheduleTask(in: TimeAmount(agent.neighbors.nextTick - time.uptime)) { self.tick() }
      let reports = listen(for: &agent.witness, at: time.uptime)
      return Requester.neighbors.tag(outputs) + pings.compactMap(ping) + Requester.witness.tag(reports)
    }
  }

  /// `uptime` is from before the sockets are read, so a pause in between cannot pass for silence.
  private func listen(for witness: inout FencingWitness, at uptime: Duration) -> [ComponentOutput] {
    let quiet = listener.takeQuiet(among: witness.duties)
    let nonce = quiet.isEmpty ? 0 : UInt64.random(in: .min ... .max)
    return witness.tick(quiet: quiet, nonce: nonce, at: uptime)
  }

  private func ping(_ target: IPAddress) -> ComponentOutput? {
    do {
      if !probes.contains(where: { $0.target == target }) { probes.append(try KernelProbe(to: target)) }
      probes.first { $0.target == target }?.send()
      return nil
    } catch {
      guard !exchange(&hasWarned, with: true) else { return nil }
      return .log(.warning, "the loss of a neighbor may be noticed only by its Lease: \(error)")
    }
  }
}
