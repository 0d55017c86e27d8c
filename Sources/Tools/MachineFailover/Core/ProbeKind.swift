/// What a probe does.
enum ProbeKind: String, Codable, CodingKeyRepresentable, Sendable, CaseIterable {
  case storeWrites, apiWrites, newConnections, watchEvents, scheduling, serviceTraffic

  var title: String {
    switch self {
    case .storeWrites: "store writes"
    case .apiWrites: "API writes"
    case .newConnections: "new connections"
    case .watchEvents: "watch events"
    case .scheduling: "scheduling"
    case .serviceTraffic: "Service traffic"
    }
  }
}
