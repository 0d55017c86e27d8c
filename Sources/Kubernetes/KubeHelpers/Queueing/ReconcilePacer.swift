package import KubeObject

/// Spaces out the reconciles of keys that read many objects. If each change of each pod made its owner read all of
/// its pods, the cost would grow with the square of their number.
package struct ReconcilePacer: Sendable {
  /// Keys with fewer objects are never delayed.
  private static let threshold = 100
  private static let pausePerObject = Duration.microseconds(100)
  private static let longestPause = Duration.seconds(1)

  private var pausedUntil: [ObjectKey: Duration] = [:]

  package init() {}

  /// Returns how long the key still has to wait, or nil if it may be reconciled now.
  package mutating func delay(of key: ObjectKey, at uptime: Duration) -> Duration? {
    if let end = pausedUntil[key], end > uptime { return end - uptime }
    pausedUntil[key] = nil
    return nil
  }

  package mutating func record(_ key: ObjectKey, objectCount: Int, at uptime: Duration) {
    guard objectCount >= Self.threshold else { return }
    pausedUntil[key] = uptime + min(Self.pausePerObject * objectCount, Self.longestPause)
  }
}
