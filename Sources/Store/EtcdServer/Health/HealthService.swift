import EtcdAPI
import HTTP2
import NIOCore

/// `grpc.health.v1.Health`: as in etcd, a member serves with or without a quorum. Probes restart a member that
/// does not, which would only delay the next election.
enum HealthService {
  /// The server as a whole, and the name under which etcd registers itself.
  static let services: Set<String> = ["", "etcdserverpb.Health"]

  static let check: UnaryBody = { call, message throws(GRPCStatus) in
    let request: Grpc_Health_V1_HealthCheckRequest = try parse(message)
    guard services.contains(request.service) else {
      throw GRPCStatus(.notFound, "unknown service \(request.service)")
    }
    call.respond(try response(call.context.streams.isEnded ? .notServing : .serving))
  }

  static func response(
    _ status: Grpc_Health_V1_HealthCheckResponse.ServingStatus
  ) throws(GRPCStatus) -> ByteBuffer {
    var response = Grpc_Health_V1_HealthCheckResponse()
    response.status = status
    return try serialize(response)
  }
}

/// One `Health/Watch` stream. The status does not change until the server stops, which ends the stream.
final class HealthWatchCall: EndableStream {
  private let context: ServiceContext
  private let counters: MethodCounters
  private var call: (any ServerCall)?
  private var openID: UInt64 = 0
  private var hasResponded = false

  init(_ call: any ServerCall, _ context: ServiceContext, _ counters: MethodCounters) {
    self.call = call
    self.context = context
    self.counters = counters
    openID = context.streams.enter(self, on: call.eventLoop, requiresLeader: call.requiresLeader)
  }

  func received(_ message: ByteBuffer) {
    guard !hasResponded else { return }
    hasResponded = true
    do throws(GRPCStatus) {
      let request: Grpc_Health_V1_HealthCheckRequest = try parse(message)
      let isKnown = HealthService.services.contains(request.service)
      let response = try HealthService.response(isKnown ? .serving : .serviceUnknown)
      call?.send(response)
    } catch {
      end(error)
    }
  }

  func end(_ status: GRPCStatus) {
    guard let call else { return }
    self.call = nil
    context.streams.leave(openID)
    counters.count(status.code)
    call.finish(status)
  }

  func receivedEnd() {
    if !hasResponded { end(GRPCStatus(.internalError, "the call received no request message")) }
  }

  func writable() {}

  func cancelled() {
    guard call != nil else { return }
    call = nil
    context.streams.leave(openID)
    counters.count(.cancelled)
  }
}
