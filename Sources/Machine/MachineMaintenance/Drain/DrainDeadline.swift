internal import Host
internal import KubeObject

/// The time that all steps of a command share.
struct DrainDeadline {
  private let end: ContinuousClock.Instant
  private let remedy: String

  init(after timeout: Duration, remedy: String) {
    end = ContinuousClock.now + timeout
    self.remedy = remedy
  }

  var remaining: Duration { max(end - .now, .zero) }

  /// Repeats `attempt` until it returns no obstacle, and shows each one once. An error is an obstacle too.
  ///
  /// Returns those that remain after `patience`, and throws those that remain at the deadline.
  @discardableResult
  func run(_ title: String, patience: Duration? = nil, _ attempt: () async throws -> [String]) async throws
    -> [String]
  {
    StandardError.print(title)
    let start = ContinuousClock.now
    var shown: Set<String> = []
    while true {
      var obstacles: [String] = []
      do { obstacles = try await attempt() } catch { obstacles = [error.explanation] }
      obstacles = obstacles.map(\.escapingControlCharacters)
      if obstacles.isEmpty { return [] }
      if let patience, ContinuousClock.now - start >= patience { return obstacles }
      guard ContinuousClock.now < end else {
        throw CommandFailure("the time is up:\n  \(obstacles.joined(separator: "\n  "))\n\(remedy)")
      }
      for line in obstacles where shown.insert(line).inserted { StandardError.print("  " + line) }
      try await Task.sleep(for: .seconds(1))
    }
  }
}
