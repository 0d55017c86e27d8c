import HTTP2
import Member
import MemberHealth
import NIOCore

/// Takes a member that cannot serve out of the rotation of unchanged etcd clients.
///
/// etcd gets that by holding the handshake or by exiting, after which nobody can ask it what is wrong. This member only
/// delays the handshake, so a client that knows other members starts with those. A client that has connected all the
/// same gets its status and serializable reads. Its first other call is refused in the form that makes its library
/// repeat even a write, and the connection is drained.
struct ClientRotation: ServerRotation {
  /// The only error after which etcd's Go client repeats a write, for as long as the caller waits
  /// (`isSafeRetryMutableRPC`). After a refused stream, grpc-go itself would repeat it only once.
  private static let noConnection = GRPCStatus(.unavailable, "there is no connection available")

  let member: any ServingMember

  /// Twice the time after which gRPC's `pick_first` also tries the next address (RFC 8305 §5).
  let longestHandshakeDelay = TimeAmount.milliseconds(500)

  var delaysHandshakes: Bool { member.withdrawal != nil || !member.hasCaughtUp }

  func redirection(for headers: Headers, refusal: GRPCStatus, hasResponded: Bool) -> Redirection {
    // Tern's client knows the refusal, and may have no other member to go to.
    if headers.first("user-agent") == Readiness.awareUserAgent { return .status(refusal, drains: false) }
    let isGoClient = headers.first("client-api-version") != nil
    // Such a call has asked for etcd's error. But after it the Go client would give a running watch up for good.
    if headers.requiresLeader, refusal.message == Readiness.noLeader.refusal, !(isGoClient && hasResponded) {
      return .status(EtcdError.noLeader, drains: true)
    }
    if isGoClient, !hasResponded { return .status(Self.noConnection, drains: true) }
    return hasResponded ? .status(refusal, drains: true) : .refusedStream
  }
}
