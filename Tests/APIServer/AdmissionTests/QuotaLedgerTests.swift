import KubeAccess
import KubeObject
import KubeSchema
import Quotas
import Synchronization
import Testing

@testable import Admission

/// Lets writes through one by one, and refuses those of a cancelled task as the registry does.
private final class SteppedQuotas: QuotaStore {
  let objects = Objects()
  let begun = Atomic(0)
  let allowed = Atomic(0)

  func updateStatus(
    of name: String, namespace: String, _ change: @escaping @Sendable (JSONValue) -> JSONValue
  ) async throws(APIStatus) {
    let number = begun.add(1, ordering: .relaxed).newValue
    while allowed.load(ordering: .acquiring) < number { await Task.yield() }
    if Task.isCancelled { throw .timeout("the request was cancelled") }
    try await objects.updateStatus(of: name, namespace: namespace, change)
  }
}

@Suite(.timeLimit(.minutes(1))) struct QuotaLedgerTests {
  @Test func `a batch is charged once although its request ends between two quotas`() async throws {
    let store = SteppedQuotas()
    for name in ["a", "b"] {
      store.objects.put(.quotas, try teamObject(name, "status: {hard: {pods: '3'}, used: {pods: '0'}}"))
    }
    let ledger = QuotaLedger(reader: store.objects, store: store)
    let charge = try #require(QuotaCharge(of: .pods, new: try podWith(""), old: nil))
    var requests: [Task<QuotaLedger.Outcome, Never>] = []
    for waiters in 0..<3 {
      let entry = QuotaLedger.Entry(charge: charge, quotas: ["a", "b"], isDryRun: false)
      requests.append(Task { await ledger.post(entry, in: "team") })
      while store.begun.load(ordering: .relaxed) == 0 || ledger.waiterCount < waiters {
        try await Task.sleep(for: .milliseconds(1))
      }
    }
    store.allowed.store(3, ordering: .releasing)
    while store.begun.load(ordering: .relaxed) < 4 { try await Task.sleep(for: .milliseconds(1)) }

    requests[1].cancel()
    store.allowed.store(.max, ordering: .releasing)

    #expect(try await requests[2].value.get() == nil)
    #expect(store.objects.quotaWrites == 4)
  }
}
