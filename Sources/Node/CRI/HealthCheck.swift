package import HTTP2
package import NIOCore
internal import ProtobufRPC
internal import SwiftProtobuf

/// The client of gRPC's health checking protocol, which probes use (KEP-2727).
package enum HealthCheck {
  package static func run(
    service: String, host: String, port: Int, userAgent: String, timeout: Duration,
    on eventLoop: any EventLoop
  ) async throws(GRPCStatus) -> CRIHealthCheckResponse.Status {
    var limits = ClientLimits()
    limits.maxMessageBytes = 4096
    limits.streamWindowBytes = 65535
    limits.connectionWindowBytes = 65535
    limits.userAgent = userAgent
    let channel = GRPCChannel(
      .tcp(host: host, port: port), on: eventLoop, limits: limits, connectTimeout: timeout)
    defer { channel.close() }
    let request = CRIHealthCheckRequest.with { $0.service = service }
    let response: CRIHealthCheckResponse = try await channel.call(
      "/grpc.health.v1.Health/Check", request, timeout: timeout)
    return response.status
  }
}
