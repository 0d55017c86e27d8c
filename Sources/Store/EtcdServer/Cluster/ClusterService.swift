import EtcdAPI
import HTTP2
import Keyspace
import Member
import MemberTable
import NIOCore
import Raft
import SwiftProtobuf

/// The Cluster service. The member validates each change, since it must do so against its newest state.
enum ClusterService {
  static let routes: [Route] = [
    .unary(RPC.Cluster.memberList, .user, onLearner: true, whileStarting: true, list),
    .unary(RPC.Cluster.memberAdd, .admin, add),
    .unary(RPC.Cluster.memberRemove, .admin, remove),
    .unary(RPC.Cluster.memberUpdate, .admin, update),
    .unary(RPC.Cluster.memberPromote, .admin, promote),
  ]

  private static let list: UnaryBody = { call, message throws(GRPCStatus) in
    let request: Etcdserverpb_MemberListRequest = try parse(message)
    try call.confirmRead(serializable: !request.linearizable) { call throws(GRPCStatus) in
      var response = Etcdserverpb_MemberListResponse()
      response.header = header(call)
      response.members = call.context.member.status.members.map(describe)
      call.respond(try serialize(response))
    }
  }

  private static let add: UnaryBody = { call, message throws(GRPCStatus) in
    let request: Etcdserverpb_MemberAddRequest = try parse(message)
    submit(.add(peerURLs: request.peerUrls, isLearner: request.isLearner), call) { header, members, added in
      Etcdserverpb_MemberAddResponse.with { ($0.header, $0.members, $0.member) = (header, members, added) }
    }
  }

  private static let remove: UnaryBody = { call, message throws(GRPCStatus) in
    let request: Etcdserverpb_MemberRemoveRequest = try parse(message)
    submit(.remove(id: request.id), call) { header, members, _ in
      Etcdserverpb_MemberRemoveResponse.with { ($0.header, $0.members) = (header, members) }
    }
  }

  private static let update: UnaryBody = { call, message throws(GRPCStatus) in
    let request: Etcdserverpb_MemberUpdateRequest = try parse(message)
    submit(.update(id: request.id, peerURLs: request.peerUrls), call) { header, members, _ in
      Etcdserverpb_MemberUpdateResponse.with { ($0.header, $0.members) = (header, members) }
    }
  }

  private static let promote: UnaryBody = { call, message throws(GRPCStatus) in
    let request: Etcdserverpb_MemberPromoteRequest = try parse(message)
    submit(.promote(id: request.id), call) { header, members, _ in
      Etcdserverpb_MemberPromoteResponse.with { ($0.header, $0.members) = (header, members) }
    }
  }

  private static func submit(
    _ change: MemberChange, _ call: UnaryCall, retries: Int = 10,
    response:
      @escaping @Sendable (Etcdserverpb_ResponseHeader, [Etcdserverpb_Member], _ added: Etcdserverpb_Member)
      ->
      any SwiftProtobuf.Message
  ) {
    let bound = NIOLoopBound(call, eventLoop: call.eventLoop)
    call.context.member.changeMembers(change, by: call.caller, timeout: call.timeout, on: call.eventLoop) {
      let call = bound.value
      switch $0 {
      case .failure(.keyspace(.members(.learnerNotReady))) where retries > 0 && mayCatchUp(change, call):
        // Scripts promote a learner as soon as it is ready, and the leader needs a moment to see that it keeps up.
        call.eventLoop.scheduleTask(in: .milliseconds(100)) {
          if bound.value.isOpen { submit(change, bound.value, retries: retries - 1, response: response) }
        }
      case .failure(let error): call.fail(GRPCStatus(error))
      case .success(let outcome):
        let added = outcome.added.map(describe) ?? Etcdserverpb_Member()
        do throws(GRPCStatus) {
          call.respond(try serialize(response(header(call), outcome.members.map(describe), added)))
        } catch {
          call.fail(error)
        }
      }
    }
  }

  /// Whether the learner that `change` promotes is connected.
  private static func mayCatchUp(_ change: MemberChange, _ call: UnaryCall) -> Bool {
    guard case .promote(let id) = change else { return false }
    return call.context.member.status.members.contains { $0.id.rawValue == id && $0.isConnected }
  }

  /// As in etcd, the responses of this service have no revision.
  private static func header(_ call: UnaryCall) -> Etcdserverpb_ResponseHeader {
    call.context.header(revision: 0).message
  }

  private static func describe(_ peer: MemberStatus.Peer) -> Etcdserverpb_Member {
    var member = Etcdserverpb_Member()
    member.id = peer.id.rawValue
    member.name = peer.name
    member.peerUrls = peer.peerURLs
    member.clientUrls = peer.clientURLs
    member.isLearner = peer.isLearner
    return member
  }
}
