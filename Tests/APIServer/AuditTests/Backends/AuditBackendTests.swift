import HTTP
import KubeAccess
import KubeObject
import Logging
import MetricTypes
import Testing

@testable import Audit

@Suite("Audit backends")
struct AuditBackendTests {
  /// Reports each batch, and returns only when the test lets it.
  private final class Sink: AuditSink {
    let batches = AsyncStream.makeStream(of: [JSONValue].self)
    let permits = AsyncStream.makeStream(of: Void.self)

    func write(_ records: [AuditRecord]) async {
      batches.continuation.yield(records.map(\.json))
      for await _ in permits.stream {}
    }

    func close() async { batches.continuation.finish() }
  }

  private let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }

  private func auditor(_ backend: AuditBackend) throws -> Auditor {
    let policy: JSONValue = [
      "apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [["level": "Metadata"]],
    ]
    return Auditor(try AuditPolicy(policy), backends: [backend]) { Timestamp(seconds: 0) }
  }

  private func begin(_ auditor: Auditor, id: String, notes: RequestNotes = RequestNotes()) async throws {
    try await auditor.trail(
      of: WebRequest(method: "GET", path: "/"), RequestAttributes(user: .anonymous, verb: "get"), id: id,
      received: Timestamp(seconds: 0), notes: notes
    )?.begin()
  }

  @Test("Behind a stalled sink, events beyond the buffer are lost and the others keep their order")
  func overflow() async throws {
    var options = AuditBackend.Options(mode: .batch)
    (options.bufferSize, options.maxBatchSize) = (3, 2)
    let sink = Sink()
    let backend = AuditBackend(name: "log", sink: sink, options, logger: logger)
    let auditor = try auditor(backend)
    var batches = sink.batches.stream.makeAsyncIterator()
    try await begin(auditor, id: "0")
    _ = await batches.next()

    for id in 1...5 { try await begin(auditor, id: "\(id)") }
    sink.permits.continuation.finish()
    await auditor.shutDown()

    var written: [String] = []
    while let batch = await batches.next() { written.append(batch.map { $0.string(at: "auditID") }.joined()) }
    #expect(written == ["12", "3"])
    #expect(backend.lost.current == 2)
  }

  @Test("The level Metadata leaves out the patches of webhooks")
  func patches() async throws {
    let sink = Sink()
    sink.permits.continuation.finish()
    let notes = RequestNotes()
    notes.annotate("patch.webhook.admission.k8s.io/round_0_index_0", "secret")
    notes.annotate("other", "value")

    let backend = AuditBackend(name: "log", sink: sink, .init(mode: .blocking), logger: logger)
    try await begin(auditor(backend), id: "0", notes: notes)

    let batch = await sink.batches.stream.first { _ in true }
    #expect(batch?.first?.object(at: "annotations").keys == ["other"])
  }

  @Test("Only backups that are too many or too old are deleted")
  func backups() throws {
    var options = AuditLog.Options(path: "/logs/audit.log")
    (options.maxBackups, options.maxAgeDays) = (2, 10)
    let now = try #require(Timestamp(rfc3339: "2026-03-20T00:00:00Z"))
    let names = ["19", "18", "17"].map { "audit-2026-03-\($0)T10-00-00.000.log" }
    let old = "audit-2026-03-01T10-00-00.000.log.gz"
    let backups = LogBackups(options)

    #expect(backups.path(at: now) == "/logs/audit-2026-03-20T00-00-00.000.log")
    #expect(
      backups.plan(names + [names[0] + ".gz", "audit.log", "audit-other.log"], now: now).expired == [names[2]]
    )
    #expect(backups.plan([old], now: now).expired == [old])
  }
}
