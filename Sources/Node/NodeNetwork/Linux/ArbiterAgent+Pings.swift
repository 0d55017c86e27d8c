package import ComponentHost

extension ArbiterAgent {
  /// Sends its pings for as long as it runs.
  package static func startPings(_ link: ComponentLink<ArbiterAgent>) { NeighborPinger(link).tick() }
}
