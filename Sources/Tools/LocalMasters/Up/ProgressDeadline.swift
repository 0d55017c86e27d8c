/// Ends a wait only when it has stopped making progress. Thousands of nodes take minutes to register.
struct ProgressDeadline {
  static let patience = Duration.seconds(60)

  /// Only a new maximum counts, so that a server that comes and goes cannot extend the wait forever.
  private var furthest = 0
  private var deadline: Duration

  init(at now: Duration) { deadline = now + Self.patience }

  mutating func observe(progress: Int, at now: Duration) {
    guard progress > furthest else { return }
    (furthest, deadline) = (progress, now + Self.patience)
  }

  func hasPassed(at now: Duration) -> Bool { now > deadline }
}
