internal import PlantedBugs

/// Applies a write at most once, and finds out what became of it if its response is lost.
///
/// A member that fails may have applied a write, or may apply it much later. So the writer first makes sure that the
/// lost attempt can never apply again, and then looks for its receipt in the store's history. An update or a deletion
/// is sent again for that, because a key never returns to a mod revision. A creation is voided by a new `WriteEpoch`.
///
/// The stored bytes prove nothing. For example, two clients read a counter of 1 at revision 7, and both write 2. One
/// wins revision 8, and the other's request is lost. When that is sent again, it conflicts with exactly its own
/// bytes. But the receipt of revision 8 has the winner's ID, so the loser gets a conflict, and goes on to write 3.
///
/// Invariant: `.done` is returned only for a change that a transaction of this very call has made. A conflict or nil
/// is returned only when none has, and none can any more.
package struct StoreWriter {
  /// Each API server begins a few epochs after a failure, and each of them may cost a creation one attempt.
  private static let maxAttempts = 20

  private let transport: any WriteTransport
  private let epoch: WriteEpoch

  package init(_ transport: any WriteTransport, epoch: WriteEpoch) {
    self.transport = transport
    self.epoch = epoch
  }

  package func commit(_ write: StoreWrite) async throws(StoreFailure) -> WriteOutcome {
    guard let outcome = try await commit(write, if: nil) else {
      throw .refused("the store rejected a transaction whose conditions hold")
    }
    return outcome
  }

  /// Returns nil if only `condition` has failed.
  package func commit(
    _ write: StoreWrite, if condition: WriteCondition?
  ) async throws(StoreFailure) -> WriteOutcome? {
    var transaction = WriteTransaction(write: write, id: epoch.nextID(), condition: condition)
    var delivery = TransactionDelivery.impatient
    for _ in 0..<Self.maxAttempts {
      let since = epoch.knownRevision
      if write.isCreation, !PlantedWriteBug.creationIgnoresEpoch.isPlanted {
        transaction.epoch = epoch.condition
      }
      switch await transport.send(transaction, delivery) {
      case .applied(let revision): return .done(revision: revision)
      case .rejected(let current, let currentEpoch):
        guard write.appliesTo(current) else { return .conflict(current: current) }
        guard let assumed = transaction.epoch, assumed.modRevision != currentEpoch else { return nil }
        epoch.record(epoch: currentEpoch)
      case .noSpace(let failure):
        // Deletions are how a full store gets space again, so they do without a receipt.
        guard write.value == nil, transaction.id != nil else { throw failure }
        (transaction.id, delivery) = (nil, .patient)
      case .failed(let failure): throw failure
      case .lost(let cause):
        if PlantedStoreClientBug.repeatsLostWrite.isPlanted { continue }
        guard let id = transaction.id, !Task.isCancelled else { throw .unknownOutcome(cause) }
        guard write.isCreation else { return try await resolve(transaction, id: id, since: since) }
        if let revision = try await findReceipt(id, since: since) { return .done(revision: revision) }
        // Each new attempt voids the one before, so on slow members none would succeed if all were impatient.
        delivery = .patient
      }
    }
    throw .notWritten("failures of members voided \(Self.maxAttempts) attempts at the write")
  }

  /// Sends a lost update or deletion again. A conflict may then be the work of the first attempt.
  private func resolve(
    _ transaction: WriteTransaction, id: WriteID, since: Int64
  ) async throws(StoreFailure) -> WriteOutcome? {
    switch await transport.send(transaction, .repeatable) {
    case .applied(let revision): return .done(revision: revision)
    case .rejected(let current, _):
      if transaction.write.appliesTo(current) { return nil }
      if let current, current.modRevision <= since { return .conflict(current: current) }
      if PlantedWriteBug.claimsEqualWrite.isPlanted, let current, current.value == transaction.write.value {
        return .done(revision: current.modRevision)
      }
      return try await findReceipt(id, since: since).map { .done(revision: $0) }
        ?? .conflict(current: current)
    case .lost(let cause): throw .unknownOutcome(cause)
    case .noSpace(let failure), .failed(let failure): throw .unknownOutcome(failure.cause)
    }
  }

  private func findReceipt(_ id: WriteID, since: Int64) async throws(StoreFailure) -> Int64? {
    do {
      return try await transport.findReceipt(id, since: since)
    } catch {
      throw .unknownOutcome("the history could not be read: \(error.cause)")
    }
  }
}

extension StoreFailure {
  /// Whatever stops the search for a lost write must not read as a refusal of that write.
  static func unknownOutcome(_ cause: String) -> StoreFailure {
    .unavailable("the outcome of the write is unknown: \(cause)")
  }

  var cause: String {
    switch self {
    case .unavailable(let text), .notWritten(let text), .refused(let text): text
    case .compacted: "it has been compacted"
    case .futureRevision, .tooLarge, .cancelled: "\(self)"
    }
  }
}
