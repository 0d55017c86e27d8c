package import KubeAccess
internal import KubeObject
internal import NIOConcurrencyHelpers
internal import Sharding
internal import Synchronization

/// API Priority and Fairness of one API server: classifies requests, and divides the seats among the levels.
package final class FlowController: Sendable {
  struct Level {
    let level: PriorityLevel
    var configuration: LevelConfiguration
    var claim: SeatAllocation.Claim
    /// Its configuration was deleted. It keeps its limit until its requests have ended.
    var isQuiescing = false
    /// By the name of the FlowSchema.
    var metrics: [String: FlowMetrics] = [:]
  }

  private let seats: Int
  private let mandatoryLevels: [LevelConfiguration]
  private let mandatorySchemas: [FlowSchema]
  private let levels = Mutex<[String: Level]>([:])
  /// In the order of matching.
  private let flows = Published<[Flow]>([])

  /// The mandatory objects are in force while the API has none of their names. They must include `catch-all`.
  package init(seats: Int, mandatoryLevels: [LevelConfiguration], mandatorySchemas: [FlowSchema]) {
    self.seats = seats
    self.mandatoryLevels = mandatoryLevels
    self.mandatorySchemas = mandatorySchemas
    configure(levels: [], schemas: [])
  }

  package func classify(_ request: RequestAttributes) -> Flow {
    let flow = flows.read { flows in
      // An impersonated user may be in neither of the groups that catch-all names.
      flows.first { $0.schema.matches(request) } ?? flows.first { $0.schema.name == "catch-all" }
    }
    guard let flow
    else { preconditionFailure("the FlowSchema catch-all is missing") }
    return flow
  }

  package func configure(levels configured: [LevelConfiguration], schemas: [FlowSchema]) {
    let configured =
      configured + mandatoryLevels.filter { one in !configured.contains { $0.name == one.name } }
    let names = Set(configured.map(\.name))
    var schemas = schemas.filter { names.contains($0.levelName) }
    schemas += mandatorySchemas.filter { one in !schemas.contains { $0.name == one.name } }
    schemas.sort { ($0.precedence, ExactText($0.name)) < ($1.precedence, ExactText($1.name)) }
    levels.withLock { levels in
      for name in levels.keys { levels[name]?.isQuiescing = !names.contains(name) }
      for (configuration, bounds) in zip(configured, SeatAllocation.bounds(of: configured, seats: seats)) {
        let known = levels[configuration.name]
        let claim = SeatAllocation.Claim(
          isExempt: configuration.overflow == .exempt, bounds: bounds,
          demand: known?.claim.demand ?? SeatAllocation.Demand())
        let current = Set(schemas.filter { $0.levelName == configuration.name }.map(\.name))
        levels[configuration.name] = Level(
          level: known?.level ?? PriorityLevel(name: configuration.name), configuration: configuration,
          claim: claim, metrics: known?.metrics.filter { current.contains($0.key) } ?? [:])
      }
      Self.allocate(levels)
      let ordered = schemas.compactMap { schema -> Flow? in
        guard let level = levels[schema.levelName] else { return nil }
        let metrics = level.metrics[schema.name] ?? FlowMetrics()
        levels[schema.levelName]?.metrics[schema.name] = metrics
        return Flow(schema, level: level.level, levelUID: level.configuration.uid, metrics: metrics) {
          [weak self] demand in self?.reallocate(for: demand, of: schema.levelName)
        }
      }
      flows.update { $0 = ordered }
    }
  }

  /// Call this once a second. It moves seats to the levels that need them.
  package func adjust() {
    levels.withLock { levels in
      for (name, level) in levels {
        levels[name]?.claim.demand.recordSecond(peak: level.level.endSecond())
        if level.isQuiescing, level.level.state.withLockedValue({ $0.queues.isIdle }) { levels[name] = nil }
      }
      Self.allocate(levels)
    }
  }

  /// A burst cannot wait for the next `adjust`: its queues would overflow while other levels' seats are idle.
  private func reallocate(for demand: Int, of name: String) {
    levels.withLock { levels in
      levels[name]?.claim.demand.rise(to: demand)
      Self.allocate(levels)
    }
  }

  var sortedLevels: [Level] { Self.sorted(levels.withLock { $0 }) }

  private static func sorted(_ levels: [String: Level]) -> [Level] {
    levels.values.sorted { ExactText($0.level.name) < ExactText($1.level.name) }
  }

  private static func allocate(_ levels: [String: Level]) {
    let active = sorted(levels).filter { !$0.isQuiescing }
    for (level, limit) in zip(active, SeatAllocation.limits(active.map(\.claim))) {
      level.level.configure(level.configuration.overflow, nominal: level.claim.bounds.nominal, limit: limit)
    }
  }
}
