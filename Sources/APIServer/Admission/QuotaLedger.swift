internal import KubeAccess
package import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import Quotas
internal import Synchronization

/// Where admission records what it has granted.
package protocol QuotaStore: Sendable {
  /// Writes a quota's status, conditional on the version that `change` was given. After a conflict `change` is
  /// called again.
  func updateStatus(
    of name: String, namespace: String, _ change: @escaping @Sendable (JSONValue) -> JSONValue
  ) async throws(APIStatus)
}

/// Adds charges to the stored quotas. The writes are conditional, so several API servers cannot overspend one.
///
/// The requests of a namespace take turns. The one whose turn it is also posts the charges of those that wait, so a
/// burst costs few writes, and has no conflicts within one server.
final class QuotaLedger: Sendable {
  struct Entry {
    let charge: QuotaCharge
    /// The names of the quotas that it concerns.
    let quotas: [String]
    let isDryRun: Bool
  }

  /// A success without a refusal means that the charge is granted.
  typealias Outcome = Result<QuotaRefusal?, APIStatus>

  private enum Turn {
    case own
    case posted(Outcome)
  }

  private typealias Waiter = (entry: Entry, continuation: CheckedContinuation<Turn, Never>)

  private static let batchLimit = 256

  private let reader: any ObjectReader
  private let store: any QuotaStore
  /// A namespace is here exactly while one of its requests has the turn.
  private let waiting = Mutex<[String: [Waiter]]>([:])

  init(reader: any ObjectReader, store: any QuotaStore) {
    self.reader = reader
    self.store = store
  }

  var waiterCount: Int { waiting.withLock { $0.values.reduce(0) { $0 + $1.count } } }

  func post(_ entry: Entry, in namespace: String) async -> Outcome {
    if case .posted(let outcome) = await turn(for: entry, in: namespace) { return outcome }
    let others = waiting.withLock { waiting in
      let batch = Array(waiting[namespace, default: []].prefix(Self.batchLimit))
      waiting[namespace]?.removeFirst(batch.count)
      return batch
    }
    let entries = [entry] + others.map(\.entry)
    let outcomes =
      others.isEmpty ? await post(entries, in: namespace) : await postShared(entries, in: namespace)
    for (other, outcome) in zip(others, outcomes.dropFirst()) {
      other.continuation.resume(returning: .posted(outcome))
    }
    let next = waiting.withLock { waiting in
      let rest = waiting[namespace] ?? []
      waiting[namespace] = rest.isEmpty ? nil : Array(rest.dropFirst())
      return rest.first
    }
    next?.continuation.resume(returning: .own)
    return outcomes[0]
  }

  /// Runs on this request's threads, but ignores its cancellation. A batch that stopped between two quotas would
  /// have to fail the other requests or charge them twice.
  private func postShared(_ entries: [Entry], in namespace: String) async -> [Outcome] {
    let executor = RequestWork.placement as? any TaskExecutor
    return await Task(executorPreference: executor) { await self.post(entries, in: namespace) }.value
  }

  private func turn(for entry: Entry, in namespace: String) async -> Turn {
    await withCheckedContinuation { continuation in
      let isFirst = waiting.withLock { waiting in
        guard waiting[namespace] != nil else {
          waiting[namespace] = []
          return true
        }
        waiting[namespace]?.append((entry, continuation))
        return false
      }
      if isFirst { continuation.resume(returning: .own) }
    }
  }

  private func post(_ entries: [Entry], in namespace: String) async -> [Outcome] {
    let names = Set(entries.flatMap(\.quotas)).sorted()
    do throws(APIStatus) {
      var quotas: [ResourceQuota] = []
      for name in names {
        if let stored = try await reader.object(.quotas, namespace: namespace, name: name, isNewest: true) {
          quotas.append(ResourceQuota(stored))
        }
      }
      // All quotas are asked before one is written, so that what one refuses is not charged to another.
      var refusals = Self.apply(entries, to: &quotas)
      for name in quotas.map(\.name) {
        let granted = entries.indices.filter {
          refusals[$0] == nil && !entries[$0].isDryRun && entries[$0].quotas.contains(name)
        }
        guard !granted.isEmpty else { continue }
        let late = try await write(granted.map { entries[$0] }, to: name, in: namespace)
        for (index, refusal) in zip(granted, late) { refusals[index] = refusal }
      }
      return refusals.map { .success($0) }
    } catch {
      var failure = error
      // Whatever became of the quota, the request's own object has not been written.
      failure.isUnknownOutcome = false
      return entries.map { _ in .failure(failure) }
    }
  }

  /// Returns the refusals of the version that was written, which another API server may have charged meanwhile.
  private func write(_ entries: [Entry], to name: String, in namespace: String) async throws(APIStatus)
    -> [QuotaRefusal?]
  {
    let refusals = Refusals()
    do {
      try await store.updateStatus(of: name, namespace: namespace) { current in
        var quotas = [ResourceQuota(current)]
        refusals.latest.withLock { $0 = Self.apply(entries, to: &quotas) }
        return quotas[0].json
      }
    } catch {
      // A quota that has just been deleted limits nothing.
      guard error.code == 404 else { throw error }
      return []
    }
    return refusals.latest.withLock { $0 }
  }

  private final class Refusals: Sendable {
    let latest = Mutex<[QuotaRefusal?]>([])
  }

  /// Charges each entry in turn to all quotas or to none.
  private static func apply(_ entries: [Entry], to quotas: inout [ResourceQuota]) -> [QuotaRefusal?] {
    entries.map { entry in
      var charged = quotas
      do throws(QuotaRefusal) {
        for index in charged.indices where entry.quotas.contains(charged[index].name) {
          try entry.charge.apply(to: &charged[index])
        }
      } catch {
        return error
      }
      if !entry.isDryRun { quotas = charged }
      return nil
    }
  }
}
