package import KubeObject
internal import Synchronization

/// The webhooks of one phase that are in force, ordered by the names of their configurations.
package final class WebhookSet: Sendable {
  private struct State {
    var configurations: [String: [Webhook]] = [:]
    /// Nil after a change. A request goes through all webhooks anyway, so the next one orders them.
    var ordered: [Webhook]?
    var hasSynced = false

    mutating func inForce() -> [Webhook]? {
      if hasSynced, ordered == nil { ordered = configurations.sorted { $0.key < $1.key }.flatMap(\.value) }
      return ordered
    }
  }

  private let credentials: WebhookCredentials
  private let state = Mutex(State())
  private let isKnownEmpty = Atomic(false)

  package init(credentials: WebhookCredentials) { self.credentials = credentials }

  var isActive: Bool { !isKnownEmpty.load(ordering: .acquiring) }

  var names: [String] { state.withLock { $0.configurations }.values.joined().map(\.name) }

  /// A nil configuration has been deleted. Returns whether a webhook of the configuration is gone.
  package func update(_ name: String, _ configuration: JSONValue?) -> Bool {
    let webhooks = configuration?.array(at: "webhooks").enumerated().map {
      Webhook($1, index: $0, configuration: name, credentials: credentials)
    }
    var former: [Webhook]?
    change { former = exchange(&$0.configurations[name], with: webhooks?.isEmpty == false ? webhooks : nil) }
    return !Set((webhooks ?? []).map(\.name)).isSuperset(of: (former ?? []).map(\.name))
  }

  package func markSynced() { change { $0.hasSynced = true } }

  /// Just after the start of the server this waits for the configurations, so that no write evades them.
  func current() async throws(APIStatus) -> [Webhook] {
    for _ in 0..<500 {
      if let webhooks = state.withLock({ $0.inForce() }) { return webhooks }
      guard (try? await Task.sleep(for: .milliseconds(10))) != nil else { break }
    }
    throw .serviceUnavailable("the admission webhooks have not synced yet, please try again", retryAfter: 1)
  }

  private func change(_ body: (inout State) -> Void) {
    state.withLock { state in
      body(&state)
      state.ordered = nil
      isKnownEmpty.store(state.hasSynced && state.configurations.isEmpty, ordering: .releasing)
    }
  }
}
