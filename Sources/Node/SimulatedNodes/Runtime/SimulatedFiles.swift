/// Which files exist, and when. A command's changes are all entered when it starts, some with future times.
struct SimulatedFiles: Sendable {
  private static let maxFiles = 10_000
  private static let maxChanges = 16

  private var changes: [String: [(uptime: Duration, exists: Bool)]] = [:]

  /// Nil for a file that no command ever creates or removes.
  func exists(_ name: String, at uptime: Duration) -> Bool? {
    changes[name].map { $0.last { $0.uptime <= uptime }?.exists ?? false }
  }

  mutating func set(_ name: String, exists: Bool, at uptime: Duration) {
    guard changes.count < Self.maxFiles || changes[name] != nil else { return }
    let earlier = (changes[name] ?? []).filter { $0.uptime <= uptime }
    changes[name] = earlier.suffix(Self.maxChanges - 1) + [(uptime, exists)]
  }
}
