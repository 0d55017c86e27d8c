internal import HTTP2
internal import Host
internal import NIOCore
internal import ProtobufRPC
internal import SwiftProtobuf

/// The service `v2.KeyManagementService`. Every call ends within the provider's timeout.
protocol KMSPlugin: Sendable {
  func status() async throws(KMSFailure) -> KMSStatusResponse
  func encrypt(_ request: KMSEncryptRequest) async throws(KMSFailure) -> KMSEncryptResponse
  func decrypt(_ request: KMSDecryptRequest) async throws(KMSFailure) -> KMSDecryptResponse
  func close()
}

/// A plugin behind a Unix socket. While nothing listens there, a call waits, so a restart of the plugin fails none.
struct SocketPlugin: KMSPlugin {
  private static let reconnectPause = Duration.milliseconds(50)

  private let settings: KMSSettings
  private let channel: GRPCChannel
  private let metrics: KMSMetrics

  init(_ settings: KMSSettings, on eventLoop: any EventLoop, metrics: KMSMetrics) {
    self.settings = settings
    self.metrics = metrics
    var limits = ClientLimits()
    // Room for the largest response that `KeySource` accepts, in thousands of small annotations.
    limits.maxMessageBytes = 128 << 10
    channel = GRPCChannel(
      .unixSocket(settings.socket), on: eventLoop, limits: limits, connectTimeout: settings.timeout)
  }

  func status() async throws(KMSFailure) -> KMSStatusResponse { try await call("Status", KMSStatusRequest()) }

  func encrypt(_ request: KMSEncryptRequest) async throws(KMSFailure) -> KMSEncryptResponse {
    try await call("Encrypt", request)
  }

  func decrypt(_ request: KMSDecryptRequest) async throws(KMSFailure) -> KMSDecryptResponse {
    try await call("Decrypt", request)
  }

  func close() { channel.close() }

  private func call<Response: Message>(_ method: String, _ request: some Message) async throws(KMSFailure)
    -> Response
  {
    let path = "/v2.KeyManagementService/" + method
    let start = Clocks.monotonicNanoseconds()
    var code = GRPCStatus.Code.ok
    defer {
      metrics.recordCall(
        path, to: settings.name, code: Self.name(code), nanoseconds: Clocks.monotonicNanoseconds() - start)
    }
    let deadline = ContinuousClock.now + settings.timeout
    while true {
      do {
        return try await channel.call(path, request, timeout: max(deadline - .now, .milliseconds(1)))
      } catch {
        // The last attempt needs time too, or its timeout would hide that the plugin is absent.
        if error.isUnprocessed, deadline - .now > Self.reconnectPause * 2,
          (try? await Task.sleep(for: Self.reconnectPause)) != nil
        {
          continue
        }
        code = error.code
        throw KMSFailure("\(method) failed with \(Self.name(code)): \(KMSFailure.quoted(error.message))")
      }
    }
  }

  /// The name that Go gives to a code.
  private static func name(_ code: GRPCStatus.Code) -> String {
    switch code {
    case .ok: "OK"
    case .cancelled: "Canceled"
    case .internalError: "Internal"
    default: "\(code)".prefix(1).uppercased() + "\(code)".dropFirst()
    }
  }
}
