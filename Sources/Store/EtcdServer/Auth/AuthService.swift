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

  static func unimplemented(_ method: String) -> UnaryBody {
    { _, _ throws(GRPCStatus) in
      throw EtcdError.unimplemented(
        "authentication (\(method))", instead: "restrict network access to the client addresses")
    }
  }
}
