import EtcdAPI
import HTTP2
import Keyspace
import StoreAuthentication
import StoreAuthorization
import SwiftProtobuf
import Testing

@testable import EtcdServer

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// What a member does whose auth state is older than the cluster's. Tests/Integration/store/test_auth.py has the rest.
struct LaggingAuthTests {
  private static let key = TokenKey(number: 1, createdAt: 1 << 39, secret: Secret([1, 2, 3]))
  private static let setup: [AuthCommand] = [
    .addUser(.root, password: nil), .grantRole(user: .root, role: .root), .addUser("ann", password: nil),
    .addRole("app"), .grantPermission(role: "app", Permission(.readWrite, key: Array("k".utf8))),
    .grantRole(user: "ann", role: "app"), .enable, .addTokenKey(key),
  ]
  private static let range = Etcdserverpb_RangeRequest.with { $0.key = Data("k".utf8) }
  private static let put = Etcdserverpb_PutRequest.with { $0.key = Data("k".utf8) }
  private static let watch = Etcdserverpb_WatchRequest.with { $0.createRequest.key = Data("k".utf8) }

  private static func token(after commands: [AuthCommand]) throws -> Headers {
    var state = AuthState()
    for command in commands { try state.apply(command, by: .system) }
    guard
      case .token(let token) = StoreAuthenticator().issueToken(
        for: "ann", revision: state.revision, in: state)
    else {
      throw AuthError.invalidToken
    }
    return Headers([("token", token)])
  }

  /// Runs `body` with ann's token, against a member that has yet to apply the last `behind` steps of the setup.
  private func run(behind: Int, _ body: (TestServer, Headers) async throws -> Void) async throws {
    try await TestServer.run { server in
      let commands = Self.setup.map { Command.asUser(.system, .auth($0)) }
      server.member.lag(by: [.setLevel(.v2)] + commands.dropLast(behind))
      server.member.catchUp()
      server.member.lag(by: commands.suffix(behind))
      try await body(server, Self.token(after: Self.setup))
    }
  }

  @Test(
    "a new token works on a member that lacks its key, or does not know that auth is on", arguments: [1, 2])
  func newToken(behind: Int) async throws {
    try await run(behind: behind) { server, token in
      let status = try await server.status(RPC.KV.put, Self.put, metadata: token)
      #expect(status == .ok)
    }
    try await run(behind: behind) { server, token in
      let status = try await server.status(RPC.KV.range, Self.range, metadata: token)
      #expect(status == .ok)
    }
    try await run(behind: behind) { server, token in
      let stream = try server.open(RPC.Watch.watch, metadata: token, last: Self.watch)
      _ = try await stream.watchResponse()
      _ = try await server.status(RPC.KV.put, Self.put, metadata: token)
      let response = try await stream.watchResponse()
      #expect(response.events.count == 1)
    }
  }

  @Test("a large request without credentials is refused before it is decoded")
  func largeRequest() async throws {
    try await run(behind: 0) { server, token in
      let txn = Etcdserverpb_TxnRequest.with { $0.success = Array(repeating: .init(), count: 13_000) }
      let anonymous = try await server.status(RPC.KV.txn, txn)
      let known = try await server.status(RPC.KV.txn, txn, metadata: token)
      #expect(anonymous.message == "etcdserver: user name is empty")
      #expect(known.message == "etcdserver: too many operations in txn request")
    }
  }

  @Test("a new user does not get the permissions of a deleted one of the same name")
  func recreatedUser() async throws {
    try await run(behind: 0) { server, _ in
      let changes: [AuthCommand] = [.deleteUser("ann"), .addUser("ann", password: nil)]
      server.member.lag(by: changes.map { .asUser(.system, .auth($0)) })
      let token = try Self.token(after: Self.setup + changes)
      var range = Self.range
      range.serializable = true

      let status = try await server.status(RPC.KV.range, range, metadata: token)

      #expect(status == GRPCStatus(AuthError.permissionDenied))
    }
  }

  @Test("a watch stream without credentials cannot pile up refusals")
  func unauthenticatedWatch() async throws {
    try await run(behind: 0) { server, _ in
      let stream = try server.open(RPC.Watch.watch)
      for _ in 0...WatchCall.maxUnauthenticatedRequests { try stream.send(Self.watch) }
      for _ in 0..<WatchCall.maxUnauthenticatedRequests { _ = try await stream.watchResponse() }
      await #expect(throws: GRPCStatus(AuthError.userEmpty)) { try await stream.next() }
    }
  }

  @Test("an election call that began before authentication was enabled goes on with its credentials")
  func enabledDuringCall() async throws {
    try await run(behind: 0) { server, _ in
      let key = TokenKey(number: 2, createdAt: 1 << 39, secret: Secret([4]))
      let before: [AuthCommand] = [.grantRole(user: "ann", role: .root), .disable]
      let after: [AuthCommand] = [.enable, .addTokenKey(key)]
      let token = try Self.token(after: Self.setup + before + after)
      func put(_ name: String) -> Command {
        .asUser(.system, .put(PutRequest(key: Array(name.utf8), value: [])))
      }
      server.member.lag(by: before.map { .asUser(.system, .auth($0)) } + [put("e/1")])
      server.member.catchUp()
      let request = V3electionpb_LeaderRequest.with { $0.name = Data("e".utf8) }
      let stream = try server.open(RPC.Election.observe, metadata: token, last: request)
      _ = try await stream.next()

      server.member.lag(by: after.map { .asUser(.system, .auth($0)) } + [put("e/1")])
      server.member.catchUp()

      #expect(try await stream.next() != nil)
    }
  }

  @Test("a linearizable read is judged by the state that the member catches up to")
  func staleGrant() async throws {
    try await run(behind: 2) { server, _ in
      let status = try await server.status(RPC.KV.range, Self.range)
      #expect(status == GRPCStatus(AuthError.userEmpty))
    }
    try await run(behind: 0) { server, token in
      server.member.lag(by: [.asUser(.system, .auth(.deleteRole("app")))])
      let status = try await server.status(RPC.KV.range, Self.range, metadata: token)
      #expect(status == GRPCStatus(AuthError.permissionDenied))
    }
  }
}
