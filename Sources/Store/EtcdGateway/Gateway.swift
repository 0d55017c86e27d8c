package import HTTP2
package import NIOCore
package import StoreConfiguration
import Synchronization

/// etcd's v3 API as JSON over HTTP, in front of the gRPC services.
///
/// Each request becomes an ``InProcessCall``, so the services authenticate and count it like any other call.
package final class Gateway: CallRouter {
  package typealias Work = @Sendable () -> Void
  /// Succeeds with the status that refuses the credentials of a call, or with nil.
  package typealias CredentialCheck = @Sendable (any ServerCall) -> EventLoopFuture<GRPCStatus?>

  package struct Limits: Sendable {
    /// The largest request as protobuf, which is the limit of gRPC. As JSON, it may be twice as large.
    package var maxMessageBytes = ServerLimits().maxMessageBytes
    /// The bytes of unfinished requests, over all connections.
    package var maxPendingBytes = 256 << 20
    /// The bytes of one unfinished request, and of all, above which its credentials are checked first. The services
    /// check those of the others, after validating the request as etcd does.
    package var maxUncheckedBytes = (perRequest: 16 << 10, total: 16 << 20)
    /// The objects and elements of lists in one request.
    package var maxValues = 1 << 16
    /// How long a client may take to send one request.
    package var messageTimeout = TimeAmount.seconds(60)

    package init() {}
  }

  let services: any CallRouter
  let limits: Limits
  let runBlocking: @Sendable (@escaping Work) -> Void
  let checkCredentials: CredentialCheck
  let pendingBytes = Atomic(0)
  /// The part of `pendingBytes` whose credentials have not been checked.
  let uncheckedBytes = Atomic(0)
  private let settings: GatewayConfiguration
  private let authenticatesCommonNames: @Sendable () -> Bool

  /// - Parameters:
  ///   - authenticatesCommonNames: Whether a gRPC client would now be the user that its certificate names.
  ///   - runBlocking: Runs the conversion of a large response away from the event loop.
  package init(
    _ services: any CallRouter, settings: GatewayConfiguration, limits: Limits = Limits(),
    authenticatesCommonNames: @escaping @Sendable () -> Bool,
    checkCredentials: @escaping CredentialCheck,
    runBlocking: @escaping @Sendable (@escaping Work) -> Void
  ) {
    self.services = services
    self.settings = settings
    self.limits = limits
    self.authenticatesCommonNames = authenticatesCommonNames
    self.checkCredentials = checkCredentials
    self.runBlocking = runBlocking
  }

  package func handler(for call: any ServerCall) -> (any CallHandler)? { services.handler(for: call) }
  package func serves(_ service: String) -> Bool { services.serves(service) }
  package var traffic: ClientTraffic? { services.traffic }

  package func handler(for exchange: any PlainExchange) -> (any CallHandler)? {
    let request = exchange.request
    let origin = request.headers.first("origin")
    func refuse(_ response: PlainResponse) -> (any CallHandler)? {
      exchange.respond(response)
      return nil
    }
    // With TLS, the certificate already tells a browser that a rebound name is not this server.
    guard exchange.usesTLS || settings.allows(host: request.headers.first("host") ?? "") else {
      return refuse(Self.unknownHost)
    }
    if let origin, settings.allows(origin: origin) { exchange.responseHeaders = corsHeaders(for: origin) }
    guard request.method != "OPTIONS" else { return refuse(PlainResponse(status: 200, text: "")) }
    guard settings.isEnabled, let path = GatewayRoute.relativePath(request.path) else { return nil }
    // A page can send a POST without asking first. CORS alone would only hide the response from it.
    guard origin.map(settings.allows(origin:)) ?? true else { return refuse(Self.unknownOrigin) }
    if exchange.clientCommonName?.isEmpty == false, authenticatesCommonNames() {
      return refuse(Self.commonNameIgnored)
    }
    guard let route = GatewayRoute.all[path] else {
      return refuse(GRPCStatus(.notFound, "Not Found").response)
    }
    guard request.method == "POST" else {
      return refuse(GRPCStatus(.unimplemented, "Method Not Allowed").response)
    }
    return GatewayCall(route, exchange, self)
  }

  private func corsHeaders(for origin: String) -> Headers {
    Headers([
      ("access-control-allow-origin", settings.allowedOrigins.contains("*") ? "*" : origin),
      ("access-control-allow-methods", "POST, GET, OPTIONS"),
      ("access-control-allow-headers", "accept, content-type, authorization"),
      ("vary", "origin"),
    ])
  }

  private static let unknownHost = PlainResponse(
    status: 421,
    text: "The Host header is not allowed. Add it to gateway.allowed-hosts (--host-whitelist), or use TLS.\n")
  private static let unknownOrigin = GRPCStatus(
    .permissionDenied,
    "this web page may not call the API; add its origin to gateway.allowed-origins (--cors)"
  ).response
  /// Clients know this refusal by etcd's words.
  private static let commonNameIgnored = PlainResponse(
    status: 400,
    text: "CommonName of client sending a request against gateway will be ignored and not used as expected\n")
}
