internal import Bytes
internal import Failpoints
package import Keyspace
internal import NIOCore
package import Raft
internal import Synchronization

/// What the consensus loop learns of one applied batch.
struct ApplyResult: Sendable {
  var position: StorePosition
  var leaseChanges: [LeaseChange]
  /// nil if the batch has not changed it.
  var system: SystemState?
  /// Whether the loop must act on it at once. Otherwise it only advances the applied index, and can wait for
  /// the loop's next turn.
  var isUrgent: Bool
}

/// The only thread that changes the keyspace. It applies committed entries in order, responds to this
/// member's clients, and passes the changes to the watch feeds.
package final class Applier: Sendable {
  package enum Job: Sendable {
    /// Applies the entries, waiting first until the Delta has capacity.
    case entries([Entry])
    /// Replaces the keyspace with a snapshot. `completion` runs on this thread once that is durable.
    case install(path: String, SnapshotDescriptor, completion: @Sendable () -> Void)
    /// Reads all leases, after the entries that were submitted earlier are applied.
    case readLeases(@Sendable ([StoredLease]) -> Void)
    /// Rare work that may wait for the disk.
    case run(@Sendable () -> Void)
  }

  private let worker: any Worker<Job>
  /// The membership as of the last applied entry, and the index of the entry, checkpoint or snapshot that it
  /// came from.
  let appliedMembership: Mutex<(membership: Membership, index: LogIndex)>

  struct Sinks: Sendable {
    var applied: @Sendable (ApplyResult) -> Void
    /// Reports the number and the total size of the proposals that have been completed.
    var release: @Sendable (_ count: Int, _ bytes: Int) -> Void
    var checkpointWanted: @Sendable () -> Void
    /// Waits until the Delta has capacity. Returns false if the applier must stop.
    var awaitCapacity: @Sendable () -> Bool
    /// Runs the body while no checkpoint is under way.
    var whilePaused: @Sendable (() throws -> Void) throws -> Void
    var failed: @Sendable (any Error) -> Void
  }

  init(
    keyspace: Keyspace, myself: OwnID, membership: Membership, pending: PendingProposals,
    feeds: WatchFeeds, platform: any Platform, sinks: Sinks
  ) {
    appliedMembership = Mutex((membership, keyspace.position.appliedIndex))
    let applying = Applying(
      keyspace: keyspace, myself: myself, pending: pending, feeds: feeds, platform: platform, sinks: sinks)
    worker = platform.startWorker("apply") { jobs in
      do {
        try applying.run(jobs)
      } catch {
        applying.hasStopped = true
        sinks.failed(error)
      }
      return nil
    }
    applying.owner = self
  }

  func submit(_ job: Job) {
    worker.submit(job)
  }

  func stop() {
    worker.stop()
  }

  /// The state that only the apply thread touches.
  private final class Applying {
    /// Not a tuple, which is copied and destroyed by the runtime's generic code.
    private struct Response {
      let proposal: PendingProposal
      let outcome: CommandOutcome
    }

    private let keyspace: Keyspace
    private let myself: OwnID
    private let pending: PendingProposals
    private let feeds: WatchFeeds
    private let platform: any Platform
    private let sinks: Sinks
    private let watch = WorkerWatch()
    weak var owner: Applier?
    /// Nothing is applied any more.
    var hasStopped = false
    private var reportedTerm: Term = 0

    init(
      keyspace: Keyspace, myself: OwnID, pending: PendingProposals, feeds: WatchFeeds,
      platform: any Platform, sinks: Sinks
    ) {
      self.platform = platform
      self.keyspace = keyspace
      self.myself = myself
      self.pending = pending
      self.feeds = feeds
      self.sinks = sinks
    }

    func run(_ jobs: [Job]) throws {
      guard !hasStopped else { return }
      for job in jobs {
        switch job {
        case .entries(let entries):
          var rest = entries[...]
          while let first = rest.first {
            guard sinks.awaitCapacity() else {
              hasStopped = true
              return
            }
            // Batches end at the same indexes on all members, so that the monitor can compare their hashes.
            let count = Int(ClusterMonitor.sampleStride - (first.index - 1) % ClusterMonitor.sampleStride)
            try watch.run { try apply(Array(rest.prefix(count))) }
            rest = rest.dropFirst(count)
          }
        case .install(let path, let descriptor, let completion):
          try install(path, descriptor)
          completion()
        case .readLeases(let completion): completion(try keyspace.leases())
        case .run(let body): body()
        }
      }
    }

    private func apply(_ entries: [Entry]) throws {
      var origins: [(id: RequestID, index: Int)] = []
      var committed: [CommittedEntry] = []
      var changesMembership = false
      let myself = myself.value
      committed.reserveCapacity(entries.count)
      for (index, entry) in entries.enumerated() {
        var start = entry.payload.count
        switch entry.kind {
        case .empty: break
        case .command:
          let envelope = try CommandEnvelope.decode(entry.payload)
          start = envelope.start
          if envelope.origin == myself { origins.append((envelope.id, index)) }
        case .membership:
          let membership = try Membership(decoding: entry.payload.array)
          owner?.appliedMembership.withLock { $0 = (membership, entry.index) }
          changesMembership = true
          Failpoints.reach(.applyMembership)
        }
        committed.append(
          CommittedEntry(index: entry.index, term: entry.term, shared: entry.payload, start: start))
      }
      let compactRevision = keyspace.position.compactRevision
      Failpoints.reach(.applyBeforeBatch)
      let batch = try keyspace.apply(committed, collectsPrevious: feeds.wantsPrevious)
      Failpoints.reach(.applyAfterBatch)
      platform.applied(entries, batch)
      var completions = CompletionBatch()
      feeds.publish(batch.changes, position: batch.position, system: batch.system, into: &completions)
      respond(origins, batch.outcomes, into: &completions)
      Failpoints.reach(.applyBeforeAnswers)
      completions.dispatch()
      Failpoints.reach(.applyAnswered)
      let isNewTerm = exchange(&reportedTerm, with: batch.position.appliedTerm) != batch.position.appliedTerm
      sinks.applied(
        ApplyResult(
          position: batch.position, leaseChanges: batch.leaseChanges, system: batch.system,
          isUrgent: isNewTerm || changesMembership || batch.system != nil || !batch.leaseChanges.isEmpty))
      // A compaction frees no space before it is checkpointed.
      if keyspace.store.wantsCheckpoint || batch.position.compactRevision > compactRevision {
        sinks.checkpointWanted()
      }
    }

    private func respond(
      _ origins: [(id: RequestID, index: Int)], _ outcomes: [EntryOutcome],
      into completions: inout CompletionBatch
    ) {
      guard !origins.isEmpty else { return }
      var responses: [Response] = []
      responses.reserveCapacity(origins.count)
      var bytes = 0
      pending.take(origins.lazy.map(\.id)) { place, proposal in
        let index = origins[place].index
        guard let result = outcomes[index].result else { return }
        bytes += proposal.size
        responses.append(
          Response(
            proposal: proposal, outcome: CommandOutcome(result: result, revision: outcomes[index].revision)))
      }
      sinks.release(responses.count, bytes)
      completions.add(each: responses, on: { $0.proposal.eventLoop }) {
        $0.proposal.completion(.success($0.outcome))
      }
    }

    private func install(_ path: String, _ descriptor: SnapshotDescriptor) throws {
      try sinks.whilePaused { _ = try keyspace.store.installSnapshot(from: path) }
      owner?.appliedMembership.withLock { $0 = (descriptor.membership, descriptor.position.index) }
      var completions = CompletionBatch()
      feeds.publish(BatchChanges(), position: keyspace.position, system: keyspace.system, into: &completions)
      completions.dispatch()
    }
  }
}
