/// The health of each zone, and the pace at which its unhealthy nodes may be tainted for eviction.
///
/// Many nodes that fail at once point to a fault of the network or the control plane, which eviction makes worse.
struct ZoneTable: Sendable {
  enum State: Equatable { case normal, partialDisruption, fullDisruption }

  private struct Census {
    var nodes = 0
    var ready = 0
    var unreachable = 0

    mutating func add(_ readiness: NodeReadiness, times count: Int) {
      nodes += count
      if readiness == .ready { ready += count }
      if readiness == .unreachable { unreachable += count }
      assert(ready >= 0 && unreachable >= 0 && ready + unreachable <= nodes)
    }
  }

  private let settings: NodeControllerSet.Settings
  private var zones: [String: Census] = [:]
  private var cluster = Census()
  private var lastTaints: [String: Duration] = [:]

  init(_ settings: NodeControllerSet.Settings) { self.settings = settings }

  /// Adds a node to the counts, or with -1 takes it out.
  mutating func count(_ readiness: NodeReadiness, in zone: String, times count: Int) {
    cluster.add(readiness, times: count)
    zones[zone, default: Census()].add(readiness, times: count)
    if zones[zone]?.nodes == 0 { zones[zone] = nil }
  }

  /// Whether no pod may be evicted for the health of its node: no node is ready, or most are unreachable.
  var suspendsEviction: Bool {
    cluster.nodes > 0 && (cluster.ready == 0 || cluster.unreachable * 2 > cluster.nodes)
  }

  func state(of zone: String) -> State {
    guard let census = zones[zone] else { return .normal }
    if census.ready == 0 { return .fullDisruption }
    let unhealthy = census.nodes - census.ready
    let isWidespread = Double(unhealthy) / Double(census.nodes) >= settings.unhealthyZoneThreshold
    return unhealthy > 2 && isWidespread ? .partialDisruption : .normal
  }

  /// Nodes a second. A zone that is down altogether is evacuated at the normal rate.
  private func rate(in zone: String) -> Double {
    guard state(of: zone) == .partialDisruption else { return settings.nodeEvictionRate }
    let isLarge = (zones[zone]?.nodes ?? 0) > settings.largeClusterSizeThreshold
    return isLarge ? settings.secondaryNodeEvictionRate : 0
  }

  enum Admission: Equatable {
    case granted
    case wait(Duration)
    case refused
  }

  /// Asks whether one more node of the zone may be tainted now, and counts it if so.
  mutating func admitTaint(in zone: String, at uptime: Duration) -> Admission {
    let rate = rate(in: zone)
    guard rate > 0 else { return .refused }
    let interval = Duration.seconds(min(1 / rate, 1e9))
    if let last = lastTaints[zone], uptime < last + interval { return .wait(last + interval - uptime) }
    lastTaints = lastTaints.filter { zones[$0.key] != nil }
    lastTaints[zone] = uptime
    return .granted
  }
}
