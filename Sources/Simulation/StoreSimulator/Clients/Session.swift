internal import EtcdAPI
internal import EtcdClient
internal import HTTP2
internal import NIOCore
internal import SwiftProtobuf

/// A user's calls from one machine. It gets a token when a member asks for one, as etcd's client does.
final class Session {
  /// The end of one call.
  struct Reply {
    var status: GRPCStatus
    var message: ByteBuffer
    var attempt: Access.Attempt
    var evidence: ResponseRules.Evidence
  }

  static let password = "secret"

  let machine: Int
  private unowned let world: World
  private let user: String
  private(set) var token: String?
  /// Whom `token` stands for.
  private(set) var holder: Access.Holder?

  init(_ world: World, user: String, machine: Int) {
    self.world = world
    self.user = user
    self.machine = machine
  }

  /// Whether an error's text says that the call was refused for want of a valid token.
  static func needsToken(_ text: String) -> Bool {
    text.hasSuffix("invalid auth token") || text.hasSuffix("user name is empty")
  }

  /// Makes the call, and makes it once more with a new token if it needs one. `completion` may never be called.
  func call(
    _ rpc: RPC, _ request: ByteBuffer, at host: SimulatedMember, completion: @escaping (Reply) -> Void
  ) {
    send(rpc, request, at: host) { [self] reply in
      guard Self.needsToken(reply.status.message) else { return completion(reply) }
      authenticate(at: host) { [self] in
        send(rpc, request, at: host) { reply in
          var reply = reply
          reply.status.isUnprocessed = reply.status.isUnprocessed || Self.needsToken(reply.status.message)
          completion(reply)
        }
      }
    }
  }

  /// Replaces the token. Without success there is none afterwards.
  func authenticate(at host: SimulatedMember, completion: @escaping () -> Void) {
    (token, holder) = (nil, nil)
    let request = Etcdserverpb_AuthenticateRequest.with { ($0.name, $0.password) = (user, Self.password) }
    send(RPC.Auth.authenticate, ProtobufBytes.encode(request), at: host) { [self] reply in
      if reply.status.code == .ok,
        let response = try? ProtobufBytes.decode(Etcdserverpb_AuthenticateResponse.self, reply.message)
      {
        token = response.token
        holder = Access.Holder(user: user, issued: reply.attempt.sent...world.access.latest)
        world.coverage.reach(.tokenIssued)
      }
      completion()
    }
  }

  private func send(
    _ rpc: RPC, _ request: ByteBuffer, at host: SimulatedMember, completion: @escaping (Reply) -> Void
  ) {
    let (holder, sent) = (holder, world.access.latest)
    SimulatedCall(rpc, request, token: token, from: machine, to: host) { call, status in
      let attempt = Access.Attempt(holder: holder, sent: sent, appliedAtArrival: call.appliedAtArrival ?? 0)
      completion(Reply(status: status, message: call.response, attempt: attempt, evidence: call.evidence))
    }
  }
}
