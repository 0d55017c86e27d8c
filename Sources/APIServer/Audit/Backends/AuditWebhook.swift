internal import KubeObject
package import WebhookClient

/// Posts each batch as an EventList.
package struct AuditWebhook: AuditSink {
  private static let attempts = 5

  private let endpoint: WebhookEndpoint
  private let clients: WebhookClients
  private let initialBackoff: Duration

  package init(_ endpoint: WebhookEndpoint, clients: WebhookClients, initialBackoff: Duration) {
    self.endpoint = endpoint
    self.clients = clients
    self.initialBackoff = initialBackoff
  }

  package func write(_ records: [AuditRecord]) async throws {
    let items = records.map { record in
      var item = record.json
      item["kind"] = nil
      item["apiVersion"] = nil
      return item
    }
    let list: JSONValue = [
      "kind": "EventList", "apiVersion": "audit.k8s.io/v1", "metadata": [:], "items": .array(items),
    ]
    var backoff = initialBackoff
    for attempt in 1...Self.attempts {
      do throws(WebhookError) {
        _ = try await clients.post(endpoint, list, timeout: .seconds(30), limit: 1 << 20)
        return
      } catch {
        // Collectors answer with plain text too.
        if let status = error.status, (200..<300).contains(status) { return }
        let isTransient = error.status.map { $0 == 429 || $0 >= 500 } ?? true
        guard isTransient, attempt < Self.attempts else { throw error }
      }
      try await Task.sleep(for: backoff)
      backoff += backoff / 2
    }
  }

  package func close() async {}
}
