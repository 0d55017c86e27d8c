internal import DequeModule
internal import Keyspace
internal import NIOCore
internal import Primitives
internal import Raft
internal import Synchronization

/// A client's command in flight, with its completion handler.
struct PendingProposal: Sendable {
  /// `CommandCodec`'s bytes.
  var command: [UInt8]
  var deadline: NIODeadline
  var eventLoop: any EventLoop
  var completion: @Sendable (Result<CommandOutcome, RequestError>) -> Void
  /// Set once an attempt was lost in a leader change. It selects the error for a timeout.
  var sawLeaderLost = false
  /// Whether the member itself wants it. Its own work goes on when it withdraws from its clients.
  var isOwn = false

  /// The bytes that it counts against the memory limit.
  var size: Int { command.count + 64 }
}

/// The commands that were sent to a leader, by the request ID of that attempt, until they are applied here or
/// known to be void. An attempt is void if it can never commit.
///
/// Invariant: a command is proposed again only after its last attempt is void. That is so when the leader of
/// the attempt's term has refused it, or when an entry of a later term has been applied: the log up to that
/// entry is final and lacks the command, and no entry of an earlier term can follow it.
///
/// The lock is needed because the consensus loop adds proposals and the apply thread completes them.
final class PendingProposals: Sendable {
  private struct Try {
    let id: RequestID
    let term: Term
    /// nil once it is taken.
    var proposal: PendingProposal?
  }

  /// Attempts mostly complete in the order of their IDs, so a queue finds them without hashing.
  ///
  /// Invariant: the IDs in `tries` ascend, its first has not been taken, and no deadline is before
  /// `earliest`.
  private struct Queue {
    var tries = Deque<Try>()
    var count = 0
    var earliest = NIODeadline.distantFuture

    mutating func take(_ id: RequestID) -> PendingProposal? {
      // Proposals mostly complete in order.
      let low = tries.first?.id == id ? 0 : tries.indices.partitioningIndex { tries[$0].id >= id }
      guard low < tries.count, tries[low].id == id, let proposal = tries[low].proposal.take() else {
        return nil
      }
      count -= 1
      while !tries.isEmpty, tries[0].proposal == nil { tries.removeFirst() }
      return proposal
    }
  }

  private let queue = Mutex(Queue())

  var count: Int { queue.withLock { $0.count } }

  /// The proposals get consecutive IDs from `first` on, which must be above all earlier ones.
  func add(_ proposals: [PendingProposal], from first: RequestID, term: Term) {
    queue.withLock { queue in
      precondition(queue.tries.last.map { $0.id < first } ?? true, "request IDs must ascend")
      for (offset, proposal) in proposals.enumerated() {
        queue.earliest = min(queue.earliest, proposal.deadline)
        queue.tries.append(Try(id: first + RequestID(offset), term: term, proposal: proposal))
      }
      queue.count += proposals.count
    }
  }

  func take(_ id: RequestID) -> PendingProposal? {
    queue.withLock { $0.take(id) }
  }

  /// Removes the proposal for each ID that is pending, and passes it to `taken` with the ID's place. That runs under the
  /// lock.
  @inline(__always)
  func take(_ ids: some Sequence<RequestID>, _ taken: (Int, PendingProposal) -> Void) {
    queue.withLock { queue in
      for (place, id) in ids.enumerated() {
        if let proposal = queue.take(id) { taken(place, proposal) }
      }
    }
  }

  /// Removes and returns all attempts of terms before `term`, in the order in which they were proposed.
  func takeVoid(before term: Term) -> [PendingProposal] {
    takeAll { tried, _ in tried < term }
  }

  func takeExpired(now: NIODeadline) -> [PendingProposal] {
    // Completed attempts pile up behind one that is stuck, until a full pass drops them.
    guard queue.withLock({ $0.earliest <= now || $0.tries.count > 2 * $0.count }) else { return [] }
    return takeAll { _, proposal in proposal.deadline <= now }
  }

  func takeAll() -> [PendingProposal] {
    takeAll { _, _ in true }
  }

  /// Returns the attempts of `term`, to be resent over a new connection to the same leader.
  func payloads(of term: Term) -> [(id: RequestID, command: [UInt8])] {
    queue.withLock { queue in
      queue.tries.compactMap { each in each.term == term ? each.proposal.map { (each.id, $0.command) } : nil }
    }
  }

  private func takeAll(where matches: (Term, PendingProposal) -> Bool) -> [PendingProposal] {
    queue.withLock { queue in
      var taken: [PendingProposal] = []
      for each in exchange(&queue, with: Queue()).tries {
        guard let proposal = each.proposal else { continue }
        if matches(each.term, proposal) {
          taken.append(proposal)
        } else {
          queue.tries.append(each)
          queue.earliest = min(queue.earliest, proposal.deadline)
        }
      }
      queue.count = queue.tries.count
      return taken
    }
  }
}
