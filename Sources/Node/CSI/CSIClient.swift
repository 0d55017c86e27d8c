package import HTTP2
package import NIOCore
internal import ProtobufRPC
internal import SwiftProtobuf

/// A client of the Node service of the Container Storage Interface v1.
///
/// Each call has its own connection, so it reaches the driver that has the socket now, even while the former one runs.
package struct CSIClient: Sendable {
  package typealias Observer = @Sendable (_ method: String, GRPCStatus.Code, Duration) -> Void

  private static let timeout = Duration.seconds(120)

  private let socket: String
  private let loop: any EventLoop
  private let observe: Observer

  package init(socket: String, on loop: any EventLoop, observe: @escaping Observer) {
    self.socket = socket
    self.loop = loop
    self.observe = observe
  }

  package func info() async throws(GRPCStatus) -> CSINodeInfo { try await call("NodeGetInfo", CSIEmpty()) }

  package func capabilities() async throws(GRPCStatus) -> [Int32] {
    let response: CSICapabilities = try await call("NodeGetCapabilities", CSIEmpty())
    return response.capabilities.map(\.rpc.value)
  }

  package func stage(_ request: CSIStageRequest) async throws(GRPCStatus) {
    let _: CSIEmpty = try await call("NodeStageVolume", request)
  }

  package func publish(_ request: CSIPublishRequest) async throws(GRPCStatus) {
    let _: CSIEmpty = try await call("NodePublishVolume", request)
  }

  package func expand(_ request: CSIExpandRequest) async throws(GRPCStatus) {
    let _: CSIEmpty = try await call("NodeExpandVolume", request)
  }

  package func unpublish(_ volume: String, at path: String) async throws(GRPCStatus) {
    let _: CSIEmpty = try await call("NodeUnpublishVolume", Self.request(volume, path))
  }

  package func unstage(_ volume: String, at path: String) async throws(GRPCStatus) {
    let _: CSIEmpty = try await call("NodeUnstageVolume", Self.request(volume, path))
  }

  package func statistics(of volume: String, at path: String) async throws(GRPCStatus) -> CSIStatistics {
    try await call("NodeGetVolumeStats", Self.request(volume, path))
  }

  private static func request(_ volume: String, _ path: String) -> CSIPathRequest {
    .with { ($0.volumeID, $0.path) = (volume, path) }
  }

  private func call<Response: Message>(_ method: String, _ request: some Message) async throws(GRPCStatus)
    -> Response
  {
    let channel = GRPCChannel(.unixSocket(socket), on: loop)
    let (path, start) = ("/csi.v1.Node/" + method, ContinuousClock.now)
    var code = GRPCStatus.Code.ok
    defer {
      channel.close()
      observe(path, code, .now - start)
    }
    do { return try await channel.call(path, request, timeout: Self.timeout) } catch {
      code = error.code
      throw error
    }
  }
}

extension GRPCStatus.Code {
  /// Whether the driver has finished with the call. After the other codes it may still be at work.
  package var isFinal: Bool {
    ![.cancelled, .deadlineExceeded, .unavailable, .resourceExhausted, .aborted].contains(self)
  }
}
