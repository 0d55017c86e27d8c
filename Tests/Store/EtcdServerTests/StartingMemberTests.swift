import EtcdAPI
import HTTP2
import Keyspace
import Member
import StoreAuthorization
import SwiftProtobuf
import Testing

@testable import EtcdServer

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// What a member serves before it has caught up after its start.
struct StartingMemberTests {
  private static func range(_ key: String, to end: String = "") -> Etcdserverpb_RangeRequest {
    .with { ($0.key, $0.rangeEnd, $0.serializable) = (Data(key.utf8), Data(end.utf8), true) }
  }

  private static let txn = Etcdserverpb_TxnRequest.with {
    $0.success = [.with { $0.requestRange = range("k") }]
  }
  private static let localCalls: [(RPC, any Message)] = [
    (RPC.KV.range, range("k")), (RPC.KV.range, range("/tern/cluster/settings", to: "z")), (RPC.KV.txn, txn),
    (RPC.KV.rangeStream, range("k")), (RPC.Maintenance.defragment, Etcdserverpb_DefragmentRequest()),
  ]

  @Test func `a client without a token gets nothing from before authentication was enabled`() async throws {
    let setup: [AuthCommand] = [
      .addUser(.root, password: nil), .grantRole(user: .root, role: .root), .enable,
    ]
    for (rpc, request) in Self.localCalls {
      try await TestServer.run { server in
        server.member.restart(before: [.setLevel(.v2)] + setup.map { .asUser(.system, .auth($0)) })

        let status = try await server.status(rpc, request)

        #expect(status == GRPCStatus(AuthError.userEmpty), "\(rpc.path)")
      }
    }
  }

  @Test func `a watch from now reports no replayed change`() async throws {
    try await TestServer.run { server in
      server.member.restart(before: [.put(PutRequest(key: Array("k".utf8), value: []))])
      let watch = Etcdserverpb_WatchRequest.with { $0.createRequest.key = Data("k".utf8) }

      let stream = try server.open(RPC.Watch.watch, last: watch)
      _ = try await stream.watchResponse()
      _ = try await server.status(RPC.KV.put, Etcdserverpb_PutRequest.with { $0.key = Data("k".utf8) })

      let response = try await stream.watchResponse()
      #expect(response.events.map(\.kv.version) == [2])
    }
  }

  @Test func `without a quorum it serves only what an operator needs`() async throws {
    let served: [(RPC, any Message)] = [
      (RPC.Maintenance.status, Etcdserverpb_StatusRequest()),
      (RPC.Maintenance.hashKV, Etcdserverpb_HashKVRequest()),
      (RPC.Cluster.memberList, Etcdserverpb_MemberListRequest()),
      (RPC.Health.check, Grpc_Health_V1_HealthCheckRequest()),
      (RPC.KV.range, Self.range("/tern/cluster/settings")),
    ]
    try await TestServer.run { server in
      server.member.restart(before: [])
      server.member.refuse(.noLeader)

      for (rpc, request) in served {
        let status = try await server.status(rpc, request)
        #expect(status == .ok, "\(rpc.path)")
      }
      for (rpc, request) in Self.localCalls + [(RPC.Watch.watch, Etcdserverpb_WatchRequest())] {
        let status = try await server.status(rpc, request)
        #expect(status == (rpc.kind == .unary ? EtcdError.noLeader : EtcdError.timedOut), "\(rpc.path)")
      }
    }
  }
}
