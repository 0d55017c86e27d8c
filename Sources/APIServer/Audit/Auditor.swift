package import HTTP
package import KubeAccess
package import KubeObject
package import MetricTypes

/// Applies the audit policy to requests, and passes their events to the backends.
package final class Auditor: Sendable {
  private let policy: AuditPolicy
  private let backends: [AuditBackend]
  let now: @Sendable () -> Timestamp
  private let events = Counter()
  private let levels = AuditLevel.allCases.map { (level: $0, count: Counter()) }
  let rejectedRequests = Counter()

  package init(_ policy: AuditPolicy, backends: [AuditBackend], now: @escaping @Sendable () -> Timestamp) {
    self.policy = policy
    self.backends = backends
    self.now = now
  }

  /// Returns nil if the policy does not record the request.
  /// - attributes: With the authenticated user, or with a nameless one if authentication failed.
  package func trail(
    of request: WebRequest, _ attributes: RequestAttributes, id: String, received: Timestamp,
    notes: RequestNotes
  ) -> AuditTrail? {
    let verdict = policy.verdict(for: attributes)
    levels.first { $0.level == verdict?.level ?? AuditLevel.none }?.count.add()
    guard let verdict else { return nil }
    let event = AuditEvent(
      verdict: verdict, id: id,
      uri: Self.truncated(request.path + (request.query.map { "?" + $0 } ?? ""), 64 << 10),
      request: attributes, sourceIPs: Self.sourceIPs(of: request),
      userAgent: Self.truncated(request.headers["user-agent"] ?? "", 1024), received: received,
      stageTime: received)
    return AuditTrail(event, self, notes: notes)
  }

  /// Writes the events that are still buffered.
  package func shutDown() async {
    for backend in backends { await backend.shutDown() }
  }

  /// Returns false if a strict backend has failed.
  func send(_ event: AuditEvent) async -> Bool {
    events.add()
    var isStored = true
    for backend in backends where await !backend.send(event) { isStored = false }
    return isStored
  }

  /// The addresses that proxies claim, and then the connection's. Only the last one can be trusted.
  static func sourceIPs(of request: WebRequest) -> [String] {
    func address(_ text: Substring) -> String? {
      IPAddress(text.filter { !" []".contains($0) })?.unmapped.text
    }
    var addresses = (request.headers["x-forwarded-for"] ?? "").prefix(4096).split(separator: ",")
      .compactMap(address)
    if let real = address((request.headers["x-real-ip"] ?? "").prefix(64)), !addresses.contains(real) {
      addresses.append(real)
    }
    let peer = request.remoteAddress
    if let remote = address(peer[..<(peer.lastIndex(of: ":") ?? peer.endIndex)]), addresses.last != remote {
      addresses.append(remote)
    }
    return addresses
  }

  private static func truncated(_ text: String, _ limit: Int) -> String {
    text.utf8.count <= limit
      ? text : String(decoding: text.utf8.prefix(limit), as: UTF8.self) + "...TRUNCATED"
  }

  package func writeMetrics(into text: inout MetricText) {
    func counter(_ name: String, _ help: String, _ series: [(labels: String, count: Counter)]) {
      text.family("apiserver_audit_" + name, .counter, help)
      for (labels, count) in series { text.sample("apiserver_audit_" + name, labels, Double(count.current)) }
    }
    counter("event_total", "Audit events that were sent to the backends.", [("", events)])
    counter(
      "error_total", "Audit events that were lost.", backends.map { ("plugin=\"\($0.name)\"", $0.lost) })
    counter("level_total", "Requests by audit level.", levels.map { ("level=\"\($0.rawValue)\"", $1) })
    counter(
      "requests_rejected_total", "Requests that failed with their audit event.", [("", rejectedRequests)])
  }
}
