import HTTP2
import Member
import MemberHealth
import NIOCore
import NIOPosix
import Testing

@testable import EtcdServer

@Suite("The health pages", .serialized)
struct HealthPagesTests {
  private func get(_ path: String, _ query: String? = nil, from server: TestServer) async -> String {
    let responder = StatusPages.responder(server.server.services, loops: server.group)
    let page = await withCheckedContinuation { continuation in
      responder(PlainRequest(method: "GET", path: path, query: query)) { continuation.resume(returning: $0) }
    }
    return "\(page.status) \(String(buffer: page.body))"
  }

  @Test func `a member without a leader is alive but not ready`() async throws {
    try await TestServer.run { server in
      server.member.setLeader(nil)

      #expect(await get("/livez", from: server) == #"200 {"health":"true","reason":""}"#)
      #expect(await get("/livez", "verbose", from: server) == "200 [+]serializable_read ok\nok\n")
      #expect(
        await get("/health", "serializable=true", from: server) == #"200 {"health":"true","reason":""}"#)
      #expect(await get("/health", from: server) == #"503 {"health":"false","reason":"RAFT NO LEADER"}"#)
      #expect(
        await get("/readyz", "verbose", from: server) == """
          503 [+]data_corruption ok
          [+]serializable_read ok
          [-]linearizable_read failed: etcdserver: no leader
          [+]non_learner ok


          """)
      #expect(await get("/readyz", "exclude=other&exclude=linearizable_read", from: server) == "200 ok\n")
    }
  }

  @Test func `a member whose disk is full is alive but not healthy`() async throws {
    try await TestServer.run { server in
      server.member.refuse(.withdrawn(.diskFull))

      #expect(await get("/livez", from: server) == #"200 {"health":"true","reason":""}"#)
      #expect(
        await get("/readyz", from: server) == #"503 {"health":"false","reason":"etcdserver: disk full"}"#)
      #expect(await get("/health", from: server).hasPrefix("503"))
    }
  }

  @Test func `a member that knows a leader but cannot confirm a read is not healthy`() async throws {
    try await TestServer.run { server in
      server.member.refuse(.timedOut)

      #expect(
        await get("/health", from: server)
          == #"503 {"health":"false","reason":"RANGE ERROR:etcdserver: request timed out"}"#)
      #expect(
        await get("/readyz/linearizable_read", from: server).hasPrefix("503 [-]linearizable_read failed"))
      #expect(await get("/readyz/serializable_read", from: server) == "200 ok\n")
    }
  }

  @Test(arguments: ["/livez/linearizable_read", "/readyz/", "/readyz/other", "/livezz"])
  func `unknown checks are not found`(path: String) async throws {
    try await TestServer.run { server in
      #expect(await get(path, from: server).hasPrefix("404 "))
    }
  }
}
