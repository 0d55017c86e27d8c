import EtcdAPI
import HTTP2

/// The Auth service: every client may do everything, and that is what it says.
enum AuthService {
  static let status: UnaryBody = { call, message throws(GRPCStatus) in
    var response = Etcdserverpb_AuthStatusResponse()
    response.header = call.context.header().message
    response.enabled = false
    response.authRevision = 1
    call.respond(try serialize(response))
  }

  /// A client that has a user name takes this error to mean that it needs no token.
  static let authenticate: UnaryBody = { _, message throws(GRPCStatus) in
    let _: Etcdserverpb_AuthenticateRequest = try parse(message)
    throw EtcdError.authNotEnabled
  }

  static func unimplemented(_ method: String) -> UnaryBody {
    { _, _ throws(GRPCStatus) in
      throw EtcdError.unimplemented(
        "authentication (\(method))", instead: "restrict network access to the client addresses")
    }
  }
}
