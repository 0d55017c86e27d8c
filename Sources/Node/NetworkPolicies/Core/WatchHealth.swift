internal import ControllerRuntime
internal import KubeObject

/// Which watches the API server refuses.
///
/// Only the first failure in a row is reported, so a refusal that follows an outage is never seen. A watch therefore
/// also counts as refused if it stays broken while the `reference` works.
struct WatchHealth: Sendable {
  /// A watch pauses for up to 30 s between two attempts.
  private static let patience = Duration.seconds(40)

  private let reference: SubscriptionID
  private var refused: Set<SubscriptionID> = []
  private var brokenSince: [SubscriptionID: Duration] = [:]

  init(reference: SubscriptionID) { self.reference = reference }

  var hasRefusals: Bool { !refused.isEmpty }
  var hasFailures: Bool { hasRefusals || !brokenSince.isEmpty }

  /// When `expire` has work.
  var deadline: Duration? {
    brokenSince[reference] == nil ? brokenSince.values.min().map { $0 + Self.patience } : nil
  }

  mutating func note(_ update: WatchUpdate, of id: SubscriptionID, at now: Duration) {
    if case .disconnected(let status) = update {
      if status.code == 403 { refused.insert(id) } else { brokenSince[id] = brokenSince[id] ?? now }
      return
    }
    refused.remove(id)
    if brokenSince.removeValue(forKey: id) != nil, id == reference {
      brokenSince = brokenSince.mapValues { _ in now }
    }
  }

  mutating func expire(at now: Duration) {
    guard brokenSince[reference] == nil else { return }
    for (id, since) in brokenSince where since + Self.patience <= now {
      brokenSince[id] = nil
      refused.insert(id)
    }
  }

  /// Forgets the watches that have ended.
  mutating func keep(only ids: Set<SubscriptionID>) {
    refused.formIntersection(ids)
    brokenSince = brokenSince.filter { ids.contains($0.key) }
  }
}
