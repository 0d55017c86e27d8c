import EtcdAPI
import FoundationEssentials
import HTTP2
import Keyspace
import MemberTable
import SwiftProtobuf
import Testing

@testable import EtcdServer

struct LearnerTests {
  @Test("a member that was added as a learner serves only its status and serializable reads")
  func refusals() async throws {
    try await TestServer.run { server in
      let range = Etcdserverpb_RangeRequest.with { $0.key = Data([1]) }
      var serializable = range
      serializable.serializable = true
      server.member.becomeLearner()
      let whileCatchingUp = try await server.status(RPC.KV.range, range)
      let add = MemberTableChange.add(id: 7, peerURLs: ["http://127.0.0.1:7"], isLearner: true)
      let voter = MemberRecord(id: .max, peerURLs: ["http://127.0.0.1:8"])
      server.member.lag(by: [.setLevel(.v2), .members(.bootstrap([voter])), .members(add)])
      server.member.catchUp()

      var statuses = [whileCatchingUp]
      for (rpc, request): (RPC, any Message) in [
        (RPC.KV.range, serializable), (RPC.Maintenance.status, Etcdserverpb_StatusRequest()),
        (RPC.KV.range, range), (RPC.KV.put, range), (RPC.Watch.watch, Etcdserverpb_WatchRequest()),
      ] {
        statuses.append(try await server.status(rpc, request))
      }

      let refused = EtcdError.notForLearner
      #expect(statuses == [.ok, .ok, .ok, refused, refused, refused])
    }
  }
}
