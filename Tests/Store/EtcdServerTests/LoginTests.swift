import EtcdAPI
import HTTP2
import Keyspace
import NIOCore
import StoreAuthentication
import StoreAuthorization
import SwiftProtobuf
import Testing

@testable import EtcdServer

/// The limits on what logins can make a member do.
struct LoginTests {
  private static let password = String(repeating: "x", count: Bcrypt.maxPasswordBytes)

  /// Sends all logins at once, and returns their statuses.
  private func logIn(_ passwords: [String], limits: ServiceLimits) async throws -> [GRPCStatus] {
    let hash = try Bcrypt(cost: 8).hash(Secret(Array(Self.password.utf8)))
    let setup: [AuthCommand] = [
      .addUser(.root, password: hash), .grantRole(user: .root, role: .root), .enable,
    ]
    var statuses: [GRPCStatus] = []
    try await TestServer.run(limits: limits) { server in
      server.member.lag(by: [.setLevel(.v2)] + setup.map { .auth($0) })
      let streams = try passwords.map { password in
        let request = Etcdserverpb_AuthenticateRequest.with { ($0.name, $0.password) = ("root", password) }
        return try server.open(RPC.Auth.authenticate, last: request)
      }
      for stream in streams {
        do {
          _ = try await stream.next()
          statuses.append(.ok)
        } catch let status as GRPCStatus {
          statuses.append(status)
        }
      }
    }
    return statuses
  }

  @Test("guesses that are sent all at once are throttled too")
  func burst() async throws {
    var limits = ServiceLimits()
    limits.requestTimeout = .milliseconds(100)
    let statuses = try await logIn(Array(repeating: "guess", count: 100), limits: limits)
    let verified = statuses.count { $0 == GRPCStatus(AuthError.authenticationFailed) }
    // Each second that the test takes adds one.
    #expect((LoginThrottle.freeFailures..<30).contains(verified))
  }

  @Test(
    "only the part of a password that counts is queued, and none if the queue is full", arguments: [0, 1])
  func queue(capacity: Int) async throws {
    var limits = ServiceLimits()
    limits.maxWaitingPasswords = capacity
    let statuses = try await logIn([Self.password + "\0 ignored"], limits: limits)
    #expect(statuses == [capacity == 0 ? EtcdError.tooManyRequests : .ok])
  }
}
