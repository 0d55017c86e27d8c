import EtcdAPI
import HTTP2
import Member
import MemberHealth
import SwiftProtobuf
import Testing

@testable import EtcdServer

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

struct WithdrawnMemberTests {
  private static let key = Data("k".utf8)
  private static let watch = Etcdserverpb_WatchRequest.with { $0.createRequest.key = key }
  private static let refusal = GRPCStatus(.unavailable, Readiness.diskFull.refusal)

  @Test func `it names the cause in its status, and serves only serializable reads`() async throws {
    try await TestServer.run { server in
      server.member.refuse(.withdrawn(.diskFull))
      var range = Etcdserverpb_RangeRequest.with { $0.key = Self.key }

      let status: Etcdserverpb_StatusResponse = try await server.call(
        RPC.Maintenance.status, Etcdserverpb_StatusRequest())
      #expect(status.errors == ["etcdserver: disk full"])
      #expect(try await server.status(RPC.KV.range, range) == Self.refusal)
      #expect(try await server.status(RPC.Watch.watch, Self.watch) == Self.refusal)
      range.serializable = true
      #expect(try await server.status(RPC.KV.range, range) == .ok)
      // That is how an API server probes.
      let metadata = Headers([("hasleader", "true")])
      #expect(try await server.status(RPC.KV.range, range, metadata: metadata) == Self.refusal)
    }
  }

  @Test func `it ends a watch that does not require a leader`() async throws {
    try await TestServer.run { server in
      let stream = try server.open(RPC.Watch.watch, last: Self.watch)
      _ = try await stream.watchResponse()

      server.member.refuse(.withdrawn(.diskFull))

      await #expect(throws: Self.refusal) { try await stream.next() }
    }
  }

  @Test func `a lock that has written its key is not refused, so that no client repeats it unasked`()
    async throws
  {
    try await TestServer.run { server in
      let lock = V3lockpb_LockRequest.with { $0.name = Self.key }
      let _: V3lockpb_LockResponse = try await server.call(RPC.Lock.lock, lock)
      let keys = try server.open(
        RPC.Watch.watch,
        last: Etcdserverpb_WatchRequest.with {
          ($0.createRequest.key, $0.createRequest.rangeEnd) = (Self.key, Data([0]))
        })
      _ = try await keys.watchResponse()
      let waiter = try server.open(RPC.Lock.lock, last: lock)
      _ = try await keys.watchResponse()

      server.member.refuse(.withdrawn(.diskFull))

      await #expect(throws: EtcdError.timedOut) { try await waiter.next() }
      #expect(try await server.status(RPC.Lock.lock, lock) == Self.refusal)
    }
  }

  @Test func `the client of an earlier release learns that its write was not processed`() throws {
    let rotation = ClientRotation(member: try TestMember())
    func ending(of agent: String) -> Redirection {
      rotation.redirection(for: Headers([("user-agent", agent)]), refusal: Self.refusal, hasResponded: false)
    }

    #expect(ending(of: "tern-client") == .refusedStream)
    #expect(ending(of: Readiness.awareUserAgent) == .status(Self.refusal, drains: false))
  }

  @Test func `each kind of client gets the refusal after which it goes elsewhere`() throws {
    let rotation = ClientRotation(member: try TestMember())
    func ending(_ names: [String], _ cause: Readiness, hasResponded: Bool = false) -> Redirection {
      let headers = Headers(names.map { ($0, "true") })
      return rotation.redirection(
        for: headers, refusal: EtcdError.withdrawn(cause), hasResponded: hasResponded)
    }
    let (go, strictGo) = (["client-api-version"], ["client-api-version", "hasleader"])
    let repeated = Redirection.status(
      GRPCStatus(.unavailable, "there is no connection available"), drains: true)

    #expect(ending([], .diskFull) == .refusedStream)
    #expect(
      ending([], .diskFull, hasResponded: true) == .status(EtcdError.withdrawn(.diskFull), drains: true))
    #expect(ending(go, .noLeader) == repeated)
    #expect(ending(strictGo, .starting) == repeated)
    #expect(ending(strictGo, .noLeader) == .status(EtcdError.noLeader, drains: true))
    #expect(
      ending(strictGo, .noLeader, hasResponded: true) == .status(EtcdError.withdrawn(.noLeader), drains: true)
    )
  }
}
