internal import NIOCore

/// The end of requests that did not reach the applier.
enum ClientResponse {
  case proposals([PendingProposal], RequestError)
  /// It has waited for the level, and was never counted by the inbox.
  case heldProposal(PendingProposal, RequestError)
  case reads([PendingRead], Result<Void, RequestError>)
  case leaseQuery(PendingLeaseQuery, Result<LeaseTime, RequestError>)
  case transfer(PendingTransfer, Result<Void, RequestError>)
  case memberChange(PendingMemberChange, Result<MemberChangeOutcome, RequestError>)

  func complete(into completions: inout CompletionBatch) {
    switch self {
    case .proposals(let proposals, let error):
      completions.add(each: proposals, on: { $0.eventLoop }) { $0.completion(.failure(error)) }
    case .heldProposal(let proposal, let error):
      completions.add(proposal.eventLoop) { proposal.completion(.failure(error)) }
    case .reads(let reads, let result):
      completions.add(each: reads, on: { $0.eventLoop }) { $0.completion(result) }
    case .leaseQuery(let query, let result): completions.add(query.eventLoop) { query.completion(result) }
    case .transfer(let transfer, let result):
      completions.add(transfer.eventLoop) { transfer.completion(result) }
    case .memberChange(let change, let result):
      completions.add(change.eventLoop) { change.completion(result) }
    }
  }
}
