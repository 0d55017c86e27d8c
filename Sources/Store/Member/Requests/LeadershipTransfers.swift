internal import Failpoints
internal import NIOCore
internal import Raft

struct PendingTransfer: Sendable {
  /// Nil lets Raft choose the best successor.
  var target: MemberID?
  var deadline: NIODeadline
  var eventLoop: any EventLoop
  var completion: @Sendable (Result<Void, RequestError>) -> Void
}

/// The transfers of leadership that an operator or a shutdown has asked for.
struct LeadershipTransfers {
  private var transfers: [PendingTransfer] = []

  var isEmpty: Bool { transfers.isEmpty }

  mutating func start(
    _ transfer: PendingTransfer, under membership: Membership, _ context: inout RequestContext
  ) {
    func end(_ result: Result<Void, RequestError>) { context.responses.append(.transfer(transfer, result)) }
    guard context.status.role == .leader else { return end(.failure(.notLeader)) }
    if let target = transfer.target {
      guard membership.isVoter(target) else { return end(.failure(.badTransferTarget)) }
      guard target != context.myself else { return end(.success(())) }
    }
    transfers.append(transfer)
    Failpoints.reach(.transferBegun)
    context.outputs.append(.step(.transferLeadership(to: transfer.target)))
  }

  /// A transfer has ended when another member is known to lead.
  mutating func settle(_ context: inout RequestContext) {
    guard let leader = context.status.leader, leader != context.myself else { return }
    context.responses += exchange(&transfers, with: []).map {
      .transfer($0, $0.target == nil || $0.target == leader ? .success(()) : .failure(.timedOut))
    }
  }

  mutating func expire(at now: NIODeadline, _ context: inout RequestContext) {
    context.responses += transfers.take { $0.deadline <= now }.map { .transfer($0, .failure(.timedOut)) }
  }

  mutating func failAll(_ error: RequestError, _ context: inout RequestContext) {
    context.responses += exchange(&transfers, with: []).map { .transfer($0, .failure(error)) }
  }
}
