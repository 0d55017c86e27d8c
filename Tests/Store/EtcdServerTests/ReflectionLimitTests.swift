import EtcdAPI
import HTTP2
import SwiftProtobuf
import Testing

@testable import EtcdServer

struct ReflectionLimitTests {
  @Test("only a few reflection streams are served at a time")
  func streams() async throws {
    try await TestServer.run { server in
      let rpc = ReflectionService.routes[0].rpc
      // Field 3 is `file_by_filename` in a reflection request.
      let request = Etcdserverpb_AuthUserChangePasswordRequest.with { $0.hashedPassword = "none.proto" }
      var open: [TestStream] = []
      for index in 0..<ReflectionCall.maxStreams {
        open.append(try server.open(rpc))
        try open[index].send(request)
        _ = try await open[index].next()
      }

      let whileFull = try await server.status(rpc, request)
      open[0].halfClose()
      _ = try await open[0].next()
      let afterwards = try await server.status(rpc, request)

      #expect([whileFull, afterwards] == [EtcdError.tooManyRequests, .ok])
    }
  }
}
