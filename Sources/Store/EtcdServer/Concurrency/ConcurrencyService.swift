import EtcdAPI
import FoundationEssentials
import HTTP2
import SwiftProtobuf

/// The Lock and Election services.
enum ConcurrencyService {
  static let routes: [Route] = [
    (RPC.Lock.lock, lock), (RPC.Lock.unlock, unlock), (RPC.Election.campaign, campaign),
    (RPC.Election.proclaim, proclaim), (RPC.Election.leader, leader), (RPC.Election.observe, observe),
    (RPC.Election.resign, resign),
  ].map { rpc, body in .stream(rpc, .user) { ConcurrencyCall($0, body) } }

  private static let sessionExpired = GRPCStatus(.unknown, "mutex: session is expired")
  private static let notLeader = GRPCStatus(.unknown, "election: not leader")
  private static let noLeader = GRPCStatus(.unknown, "election: no leader")
  private static let missingLeader = GRPCStatus(.unknown, "\"leader\" field must be provided")

  private static let lock: ConcurrencyCall.Body = { call, message throws(GRPCStatus) in
    let request = try parse(message, as: V3lockpb_LockRequest.self)
    Candidacy(call, name: request.name, value: nil, lost: sessionExpired) { place, header in
      call.respond(V3lockpb_LockResponse.with { ($0.header, $0.key) = (header, place.key) })
    }.start(lease: request.lease)
  }

  private static let unlock: ConcurrencyCall.Body = { call, message throws(GRPCStatus) in
    let key = try parse(message, as: V3lockpb_UnlockRequest.self).key
    let delete = Etcdserverpb_DeleteRangeRequest.with { $0.key = key }
    call.request(RPC.KV.deleteRange, delete, as: Etcdserverpb_DeleteRangeResponse.self) { response in
      call.respond(V3lockpb_UnlockResponse.with { $0.header = response.header })
    }
  }

  private static let campaign: ConcurrencyCall.Body = { call, message throws(GRPCStatus) in
    let request = try parse(message, as: V3electionpb_CampaignRequest.self)
    Candidacy(call, name: request.name, value: request.value, lost: notLeader) { place, _ in
      let leader = V3electionpb_LeaderKey.with {
        ($0.name, $0.key, $0.rev, $0.lease) = (request.name, place.key, place.createRevision, place.lease)
      }
      call.respond(V3electionpb_CampaignResponse.with { ($0.header, $0.leader) = (place.header, leader) })
    }.start(lease: request.lease)
  }

  private static let proclaim: ConcurrencyCall.Body = { call, message throws(GRPCStatus) in
    let request = try parse(message, as: V3electionpb_ProclaimRequest.self)
    guard request.hasLeader else { throw missingLeader }
    let leader = request.leader
    let put = Etcdserverpb_RequestOp.put(leader.key, request.value, lease: leader.lease)
    call.txn(.init(if: leader.key, createdAt: leader.rev, then: [put])) { response in
      guard response.succeeded else { return call.end(notLeader) }
      call.respond(V3electionpb_ProclaimResponse.with { $0.header = response.header })
    }
  }

  private static let resign: ConcurrencyCall.Body = { call, message throws(GRPCStatus) in
    let request = try parse(message, as: V3electionpb_ResignRequest.self)
    guard request.hasLeader else { throw missingLeader }
    let leader = request.leader
    call.txn(.init(if: leader.key, createdAt: leader.rev, then: [.delete(leader.key)])) { response in
      call.respond(V3electionpb_ResignResponse.with { $0.header = response.header })
    }
  }

  private static let leader: ConcurrencyCall.Body = { call, message throws(GRPCStatus) in
    let queue = WaitQueue(name: try parse(message, as: V3electionpb_LeaderRequest.self).name)
    call.request(RPC.KV.range, queue.first, as: Etcdserverpb_RangeResponse.self) { response in
      guard let leader = response.kvs.first else { return call.end(noLeader) }
      call.respond(V3electionpb_LeaderResponse.with { ($0.header, $0.kv) = (response.header, leader) })
    }
  }

  private static let observe: ConcurrencyCall.Body = { call, message throws(GRPCStatus) in
    follow(WaitQueue(name: try parse(message, as: V3electionpb_LeaderRequest.self).name), for: call, after: 0)
  }

  /// Sends the leader's value and each new one, and starts over when that leader is gone.
  ///
  /// - Parameter sentRevision: When the last value that was sent was written.
  private static func follow(_ queue: WaitQueue, for call: ConcurrencyCall, after sentRevision: Int64) {
    call.read([queue.first]) { response in
      var leader: Mvccpb_KeyValue?
      func announce(_ keyValue: Mvccpb_KeyValue, _ header: Etcdserverpb_ResponseHeader) {
        leader = keyValue
        guard keyValue.modRevision != sentRevision else { return }
        call.send(V3electionpb_LeaderResponse.with { ($0.header, $0.kv) = (header, keyValue) })
      }
      if let first = response.keyValue(at: 0) { announce(first, response.header) }
      let changes = Etcdserverpb_WatchCreateRequest.with {
        ($0.key, $0.rangeEnd, $0.startRevision) = (queue.prefix, queue.end, response.header.revision + 1)
      }
      call.watch([changes]) { event, header in
        guard (leader?.key ?? event.kv.key) == event.kv.key else { return true }
        if event.type == .put { announce(event.kv, header) }
        return event.type == .put
      } then: {
        follow(queue, for: call, after: leader?.modRevision ?? 0)
      }
    }
  }
}
