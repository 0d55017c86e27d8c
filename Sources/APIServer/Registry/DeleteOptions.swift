/// How a deletion is asked for, in its body or its query.
package struct DeleteOptions: Sendable {
  package enum Propagation: String, Sendable {
    case orphan = "Orphan"
    case background = "Background"
    case foreground = "Foreground"
  }

  /// Nil takes the object's own grace period.
  package var gracePeriodSeconds: Int64?
  package var propagation: Propagation?
  /// The older form of `propagation`.
  package var orphansDependents: Bool?
  package var uid: String?
  package var resourceVersion: String?
  package var isDryRun = false
  package var ignoresUnreadable = false
  /// Set if the request names the Lease of its sender.
  package var fence: WriteFence?

  package init() {}
}
