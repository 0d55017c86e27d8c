internal import DeviceAllocation
internal import HTTP2
internal import KubeObject
internal import NIOCore
internal import PluginRegistration
internal import ProtobufRPC
internal import SwiftProtobuf

/// The calls to one instance of a DRA driver.
struct DriverConnection: Sendable {
  /// The preferred one comes first.
  private static let services = ["v1.DRAPlugin", "v1beta1.DRAPlugin"]
  /// This is upstream's.
  private static let timeout = Duration.seconds(45)

  let socket: String
  private let service: String
  private let channel: GRPCChannel

  init(_ plugin: Plugin, on loop: any EventLoop) throws(DeviceFailure) {
    guard let service = Self.services.first(where: plugin.supportedVersions.contains) else {
      throw DeviceFailure(
        "the driver has none of the kubelet's services: \(Self.services.joined(separator: ", "))")
    }
    var limits = ClientLimits()
    limits.maxMessageBytes = 4 << 20
    (socket, self.service) = (plugin.socket, service)
    channel = GRPCChannel(.unixSocket(plugin.endpoint), on: loop, limits: limits)
  }

  func close() { channel.close() }

  /// A driver that was killed leaves its sockets behind. Any response shows that it is alive, even `Unimplemented`.
  /// A timeout counts too: upstream takes a driver for connected as soon as its socket accepts.
  var isReachable: Bool {
    get async {
      let status = await channel.stream("/grpc.health.v1.Health/Check", PluginEmpty(), timeout: .seconds(2)) {
        _ in
      }
      return status.code != .unavailable
    }
  }

  func perform(_ call: DriverCall) async throws(GRPCStatus) -> DriverCall.Result {
    let path = "/k8s.io.kubelet.pkg.apis.dra.\(service)/\(call.operation.rawValue)"
    let claim = DRAClaim.with {
      ($0.namespace, $0.name, $0.uid) = (call.claim.namespace, call.claim.name, call.claimUID)
    }
    let request = DRARequest.with { $0.claims = [claim] }
    let result: (error: String, devices: [DRADevice])?
    switch call.operation {
    case .prepare:
      let response: DRAPrepareResponse = try await channel.call(path, request, timeout: Self.timeout)
      result = response.claims[call.claimUID].map { ($0.error, $0.devices) }
    case .unprepare:
      let response: DRAUnprepareResponse = try await channel.call(path, request, timeout: Self.timeout)
      result = response.claims[call.claimUID].map { ($0.error, []) }
    }
    guard let result else {
      return .failed("\(call.operation.rawValue) skipped ResourceClaim \(call.claim.name)")
    }
    guard result.error.isEmpty else {
      let error = String(decoding: result.error.utf8.prefix(1024), as: UTF8.self)
      return .failed("\(call.operation.rawValue) failed for ResourceClaim \(call.claim.name): \(error)")
    }
    return .done(
      result.devices.map {
        PreparedDevice(
          pool: $0.pool, name: $0.name, shareID: $0.shareID, requests: $0.requests, cdiNames: $0.cdiNames)
      })
  }
}
