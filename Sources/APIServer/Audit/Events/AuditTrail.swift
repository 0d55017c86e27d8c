package import HTTP
package import KubeAccess
package import KubeObject
internal import MetricTypes
internal import Synchronization

/// Follows one audited request, and sends an event for each of its stages.
package final class AuditTrail: Sendable {
  package typealias Decoder = @Sendable ([UInt8]) -> JSONValue?

  private let auditor: Auditor
  private let notes: RequestNotes
  private let event: Mutex<AuditEvent>
  private let hasTimedOut = Atomic(false)

  init(_ event: AuditEvent, _ auditor: Auditor, notes: RequestNotes) {
    self.event = Mutex(event)
    self.auditor = auditor
    self.notes = notes
  }

  /// Throws 500 if a backend in the mode `blocking-strict` fails.
  package func begin() async throws(APIStatus) {
    guard await send(.requestReceived) else {
      auditor.rejectedRequests.add()
      throw .internalError("failed to store audit event")
    }
  }

  package func record(impersonated user: UserInfo) { event.withLock { $0.impersonatedUser = user } }

  package func record(body: [UInt8], decoder: Decoder?) {
    event.withLock { event in
      // At the level Metadata the body only supplies the name and UID of the object.
      guard event.verdict.level != .metadata || event.request.verb != "patch" else { return }
      event.requestBody = AuditBody(bytes: body, decoder: decoder)
    }
  }

  /// The client got a 504, whatever the handler returns.
  package func recordTimeout() { hasTimedOut.store(true, ordering: .relaxed) }

  /// A request that failed authentication has this one event, as in kube-apiserver.
  package func refuse(with response: WebResponse) async {
    if case .full(let status, _, let body) = response { record(status, AuditBody(bytes: body)) }
    await send(.responseStarted)
  }

  /// Sends the remaining events: now for a complete response, and at its end for a stream or a tunnel.
  /// - isSent: False if the body will not be produced, as for HEAD.
  /// - isOwnResource: False for what is relayed from an aggregated server, whose own policy decides what is logged.
  package func finish(_ response: WebResponse, isLongRunning: Bool, isSent: Bool, isOwnResource: Bool) async
    -> WebResponse
  {
    switch response {
    case .full(let status, let headers, let body):
      record(status, AuditBody(bytes: body, isGzip: headers["content-encoding"] == "gzip"))
    case .stream(let status, _, _), .tunnel(let status, _, _): record(status, nil)
    }
    if isLongRunning { await send(.responseStarted) }
    switch response {
    case .stream(let status, let headers, let produce) where isSent:
      let keepsBody =
        isOwnResource && !isLongRunning && event.withLock { $0.verdict.level == .requestResponse }
      return .stream(status: status, headers: headers) { out in
        try await self.complete {
          guard keepsBody else { return try await produce(out) }
          let copy = CopyingWriter(out)
          try await produce(copy)
          let body = copy.bytes.withLock { $0 }
          self.record(
            status, body.map { AuditBody(bytes: $0, isGzip: headers["content-encoding"] == "gzip") })
          if body == nil { self.event.withLock { $0.isTruncated = true } }
        }
      }
    case .tunnel(let status, let headers, let carry):
      return .tunnel(status: status, headers: headers) { tunnel in
        try await self.complete { try await carry(tunnel) }
      }
    default:
      await send(.responseComplete)
      return response
    }
  }

  private func complete(after body: () async throws -> Void) async throws {
    var failure: (any Error)?
    do { try await body() } catch { failure = error }
    await send(.responseComplete)
    if let failure { throw failure }
  }

  private func record(_ status: Int, _ body: AuditBody?) {
    let hasTimedOut = hasTimedOut.load(ordering: .relaxed)
    event.withLock { event in
      event.code = hasTimedOut ? 504 : status
      let mayBeStatus = status >= 400 || event.request.verb == "delete" || !event.request.subresource.isEmpty
      guard let body, !hasTimedOut, mayBeStatus || event.verdict.level == .requestResponse else { return }
      if body.bytes.count <= AuditBody.limit { event.responseBody = body } else { event.isTruncated = true }
    }
  }

  @discardableResult
  private func send(_ stage: AuditStage) async -> Bool {
    var event = event.withLock { $0 }
    guard !event.verdict.omittedStages.contains(stage) else { return true }
    event.stage = stage
    if stage != .requestReceived { event.stageTime = auditor.now() }
    // The patch of a webhook shows parts of the object, which may be a Secret.
    event.annotations = notes.annotations.filter {
      event.verdict.level != .metadata || !$0.key.hasPrefix("patch.webhook.admission.k8s.io/")
    }
    return await auditor.send(event)
  }
}

/// Keeps a copy of what is written, unless it grows too long.
private final class CopyingWriter: WebWriter {
  private let out: any WebWriter
  let bytes = Mutex<[UInt8]?>([])

  init(_ out: any WebWriter) { self.out = out }

  func write(_ more: [UInt8]) async throws {
    bytes.withLock { bytes in
      if (bytes?.count ?? 0) + more.count > AuditBody.limit { bytes = nil } else { bytes? += more }
    }
    try await out.write(more)
  }
}
