package import KubeAccess
internal import KubeSchema
internal import Logging
internal import PKI
internal import TLS

/// How clients are authenticated and authorized.
package struct AccessOptions: Sendable {
  package var allowsAnonymous = true
  /// A request is allowed when one of them allows it.
  package var authorizationModes: [AuthorizationMode] = [.node, .rbac]
  package var requestHeader = RequestHeaderOptions()
}

/// The authenticators and authorizers of a server.
final class AccessComponents: ServerExtension {
  let authenticator: Authenticator
  let authorizer: ClusterAuthorizer
  let tokenKeys: TokenKeys
  let tokenIssuer: TokenIssuer
  private let gate: StartupGate
  private let informers: [ResourceInformer]

  init(_ context: ServerContext, _ credentials: ServerCredentials) throws {
    let options = context.options
    gate = context.gate
    informers = ClusterAuthorizer.resources.map(context.informer)
    authorizer = ClusterAuthorizer(modes: options.access.authorizationModes)
    let issuers = [options.accountIssuer]
    let audiences = options.audiences.isEmpty ? issuers : options.audiences
    tokenKeys = TokenKeys(credentials.accountKeys.value.verifying)
    let rejections = RejectionLog("unable to authenticate a request", logger: context.logger)
    authenticator = Authenticator(
      clientCAs: credentials.clientCA.value.certificates, staticTokens: credentials.tokens.value,
      issuers: issuers, audiences: audiences, keys: tokenKeys, reader: context.reader,
      allowsAnonymous: options.access.allowsAnonymous, acceptsBootstrapTokens: options.acceptsBootstrapTokens,
      requestHeader: options.access.requestHeader, onRejection: { rejections.record($0) })
    tokenIssuer = TokenIssuer(
      issuer: options.accountIssuer, audiences: audiences, key: credentials.accountKeys.value.signing,
      reader: context.reader)
  }

  var reviews: AccessReviews { AccessReviews(authorizer: authorizer) }
  var identity: RequestIdentity { RequestIdentity(authenticator: authenticator, authorizer: authorizer) }

  func run() async {
    await withTaskGroup { [authorizer, gate] group in
      for informer in informers {
        group.addTask {
          await informer.run { namespace, name, object in
            authorizer.apply(informer.resource, namespace: namespace, name: name, object: object)
          } onSync: {
            gate.markAuthorizationResourceSynced()
          }
        }
      }
    }
  }
}
