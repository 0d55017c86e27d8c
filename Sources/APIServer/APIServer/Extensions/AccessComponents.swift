internal import APICredentials
package import ExternalAccess
package import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import Logging
internal import MetricTypes
internal import PKI
internal import TLS

/// How clients are authenticated and authorized.
package struct AccessOptions: Sendable {
  package var authentication = AuthenticationOptions()
  package var authorization = AuthorizationOptions()
  package var requestHeader = RequestHeaderOptions()
}

/// The authenticators and authorizers of a server.
final class AccessComponents: ServerExtension {
  let authenticator: Authenticator
  let authorizer: ClusterAuthorizer
  let identity: RequestIdentity
  let tokenKeys: TokenKeys
  let tokenIssuer: TokenIssuer
  private let authentication: AuthenticationController
  private let authorization: AuthorizationController
  private let serverID: String
  private let gate: StartupGate
  private let writer: SystemWriter
  private let informers: [ResourceInformer]

  init(_ context: ServerContext, _ credentials: ServerCredentials) throws {
    let options = context.options
    gate = context.gate
    writer = context.writer
    informers = ClusterAuthorizer.resources.map(context.informer)
    serverID = context.serverID
    authorization = try AuthorizationController(
      options.access.authorization, clients: context.webhooks, logger: context.logger)
    authorizer = authorization.authorizer
    let issuers = options.accountIssuers
    authentication = try AuthenticationController(
      options.access.authentication, accountIssuers: issuers, clients: context.webhooks,
      logger: context.logger)
    // With AlwaysAllow the cluster would belong to anybody who reaches the port.
    let allowsAnonymous =
      options.access.authentication.allowsAnonymous != false && !authorization.hasAlwaysAllow
    let anonymous = authentication.anonymous ?? (allowsAnonymous, [])
    let audiences = options.audiences.isEmpty ? issuers : options.audiences
    tokenKeys = TokenKeys(credentials.accountKeys.value.verifying)
    let rejections = RejectionLog("unable to authenticate a request", logger: context.logger)
    let (clientCAs, proxyCAs) = (
      credentials.clientCA.value.certificates, credentials.requestHeaderCA.value.certificates
    )
    guard options.access.requestHeader.trusted(of: proxyCAs, clientCAs: clientCAs).count == proxyCAs.count
    else {
      throw CredentialsError(
        "--requestheader-client-ca-file and --client-ca-file share a CA, so --requestheader-allowed-names must be "
          + "given. Otherwise every user could act as any other.")
    }
    authenticator = Authenticator(
      clientCAs: clientCAs, staticTokens: credentials.tokens.value,
      issuers: issuers, audiences: audiences, keys: tokenKeys, reader: context.reader,
      allowsAnonymous: anonymous.isEnabled, anonymousPaths: anonymous.paths,
      acceptsBootstrapTokens: options.acceptsBootstrapTokens,
      requestHeader: options.access.requestHeader,
      requestHeaderCAs: proxyCAs, onRejection: { rejections.record($0) }
    )
    authenticator.reload(external: authentication.authenticators)
    identity = RequestIdentity(
      authenticator: authenticator, authorizer: authorizer, frontProxy: options.access.requestHeader)
    tokenIssuer = TokenIssuer(
      issuer: options.accountIssuer, audiences: audiences, key: credentials.accountKeys.value.signing,
      reader: context.reader)
  }

  var reviews: AccessReviews { AccessReviews(authorizer: authorizer) }

  func writeMetrics(into text: inout MetricText) {
    identity.lifetimes.write(into: &text)
    authentication.writeMetrics(into: &text, serverID: serverID)
    authorization.writeMetrics(into: &text, serverID: serverID)
  }

  func run() async {
    await withTaskGroup { [authorizer, gate] group in
      group.addTask { await self.authentication.run(updating: self.authenticator) }
      group.addTask { await self.authorization.run() }
      group.addTask { await self.recordSecretUses() }
      for informer in informers {
        group.addTask {
          await informer.run(onlyPodGrants: informer.resource.resource == "pods") { namespace, name, object in
            authorizer.apply(informer.resource, namespace: namespace, name: name, object: object)
          } onSync: {
            gate.markAuthorizationResourceSynced()
          }
        }
      }
    }
  }

  /// No request waits for these writes. After a failure, the token's next verification asks again.
  private func recordSecretUses() async {
    let secrets = GroupVersionResource(group: "", version: "v1", resource: "secrets")
    for await use in authenticator.secretUses {
      try? await writer.put(secrets, namespace: use.namespace, name: use.name) { secret in
        secret.flatMap { use.recorded(in: $0) }
      }
    }
  }
}
