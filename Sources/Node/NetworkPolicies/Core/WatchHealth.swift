internal import ControllerRuntime
internal import KubeObject

/// Which watches have failed, so that the rules no longer follow the cluster.
///
/// A refusal counts at once. Any other error may be an outage of the control plane, which says nothing about this
/// node, and its status code does not tell. So it counts only if it lasts while the `reference` works.
struct WatchHealth: Sendable {
  /// A watch pauses for up to 30 s between two attempts.
  static let timeout = Duration.seconds(40)

  private let reference: SubscriptionID
  /// They have not worked since.
  private var failed: Set<SubscriptionID> = []
  /// The other watches that are broken: since when, but not before the reference last came back.
  private var brokenSince: [SubscriptionID: Duration] = [:]

  init(reference: SubscriptionID) { self.reference = reference }

  var hasFailures: Bool { !failed.isEmpty }

  /// When `expire` has work.
  var deadline: Duration? {
    brokenSince[reference] == nil ? brokenSince.values.min().map { $0 + Self.timeout } : nil
  }

  mutating func note(_ update: WatchUpdate, of id: SubscriptionID, at now: Duration) {
    guard case .disconnected(let status) = update else {
      failed.remove(id)
      if brokenSince.removeValue(forKey: id) != nil, id == reference {
        brokenSince = brokenSince.mapValues { _ in now }
      }
      return
    }
    if status.code == 403 { failed.insert(id) }
    if id == reference || !failed.contains(id) { brokenSince[id] = brokenSince[id] ?? now }
  }

  /// Returns whether a watch has failed now, and none had before.
  mutating func expire(at now: Duration) -> Bool {
    guard let deadline, deadline <= now else { return false }
    let isFirst = failed.isEmpty
    for (id, since) in brokenSince where since + Self.timeout <= now {
      brokenSince[id] = nil
      failed.insert(id)
    }
    return isFirst
  }

  /// Forgets the watches that have ended.
  mutating func keep(only subscriptions: @autoclosure () -> [SubscriptionID]) {
    guard hasFailures || !brokenSince.isEmpty else { return }
    let ids = Set(subscriptions())
    failed.formIntersection(ids)
    brokenSince = brokenSince.filter { ids.contains($0.key) }
  }
}
