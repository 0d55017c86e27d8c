package import KubeAccess
package import KubeObject
internal import NIOConcurrencyHelpers
internal import Synchronization

/// A FlowSchema together with its priority level: the result of classifying a request.
package final class Flow: Sendable {
  let schema: FlowSchema
  let level: PriorityLevel
  let metrics: FlowMetrics
  /// Responses carry UIDs, because the names may be none of the client's business.
  package let levelUID: String
  package var schemaUID: String { schema.uid }
  /// Asks for seats for the level's new demand.
  private let borrow: @Sendable (_ demand: Int) -> Void

  init(
    _ schema: FlowSchema, level: PriorityLevel, levelUID: String, metrics: FlowMetrics,
    borrow: @escaping @Sendable (_ demand: Int) -> Void
  ) {
    self.borrow = borrow
    self.schema = schema
    self.level = level
    self.levelUID = levelUID
    self.metrics = metrics
  }

  /// Waits in the level's queues if necessary. Throws 429.
  package func takeSeats(
    _ seats: Int, for request: RequestAttributes, timeout: Duration
  ) async throws(APIStatus) -> Seats {
    let arrival = level.arrive(self, request, seats: seats)
    if case .waiting = arrival, let demand = level.takeRisenDemand() { borrow(demand) }
    let outcome: PriorityLevel.Outcome =
      switch arrival {
      case .executing(let started): .success(started)
      case .waiting(let waiting): await level.wait(for: waiting.id, timeout: timeout)
      case .rejected(let reason): .failure(reason)
      }
    guard case .success(let started) = outcome else {
      throw .overloaded(retryAfter: level.state.withLockedValue { $0.retryAfter.seconds })
    }
    return Seats(started, self)
  }

  /// Without a distinguisher, as in the schema `exempt`, each user counts as a flow.
  package func key(of request: RequestAttributes) -> FlowKey {
    let name = schema.distinguisher(of: request)
    return FlowKey(schema: schema.name, name: name.isEmpty ? request.user.name : name)
  }

  /// The hash is keyed for each process, so nobody can pick a name that gets another flow's queues.
  func hash(_ request: RequestAttributes) -> UInt64 {
    var hasher = Hasher()
    hasher.combine(schema.name)
    hasher.combine(schema.distinguisher(of: request))
    return UInt64(truncatingIfNeeded: hasher.finalize())
  }
}

/// The seats of an executing request. They are released at the latest when nothing refers to them.
package final class Seats: Sendable {
  private let request: QueueSet.Request
  private let flow: Flow
  private let isReleased = Atomic(false)

  fileprivate init(_ request: QueueSet.Request, _ flow: Flow) {
    self.request = request
    self.flow = flow
  }

  deinit { release() }

  package func release() {
    if !isReleased.exchange(true, ordering: .relaxed) { flow.level.finish(request, flow) }
  }
}

extension APIStatus {
  package static func overloaded(retryAfter: Int) -> APIStatus {
    .tooManyRequests("Too many requests, please try again later.", retryAfter: retryAfter)
  }
}
