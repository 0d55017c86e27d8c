/// Limits how long a rotation waits for pods and ConfigMaps, which a tenant can keep outdated for ever.
///
/// The time counts only while nothing else is late. Once it is used up, later steps do not wait for them again: only
/// the first step gives them a CA that they need.
struct RotationTimeout: Sendable {
  private let limit: Duration
  private var waitingSince: Duration?
  /// What the rotation has gone on without.
  private(set) var skipped: [String] = []

  /// `timeout` is that of one step.
  init(timeout: Duration) { limit = min(timeout / 2, .seconds(120)) }

  /// Returns what the step still waits for.
  mutating func awaited(of late: PublishedBundle.Laggards, at now: Duration) -> [String] {
    guard late.required.isEmpty, !late.optional.isEmpty else {
      waitingSince = nil
      return late.required
    }
    guard skipped.isEmpty else { return [] }
    let since = waitingSince ?? now
    waitingSince = since
    guard now - since >= limit else { return late.optional }
    skipped = late.optional
    return []
  }
}
