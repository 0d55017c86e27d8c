import EtcdAPI
import HTTP2

/// The Auth service.
enum AuthService {
  static let routes: [Route] = [
    .unary(RPC.Auth.authStatus, .anyone) { call, _ throws(GRPCStatus) in
      var response = Etcdserverpb_AuthStatusResponse()
      response.header = call.context.header().message
      response.authRevision = 1
      call.respond(try serialize(response))
    },
    .unary(RPC.Auth.authenticate, .anyone) { _, _ throws(GRPCStatus) in throw EtcdError.authNotEnabled },
  ]
}
