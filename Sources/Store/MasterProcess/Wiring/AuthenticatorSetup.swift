import Host
import PKI
import StoreAuthentication
import StoreConfiguration

extension StoreAuthenticator {
  /// Reads the key files, so that a mistake in them stops the member before it joins its cluster.
  convenience init(_ cluster: ClusterConfiguration) throws {
    var options = Options()
    options.tokenTTL = cluster.auth.tokenTTL
    options.passwords = Bcrypt(cost: cluster.auth.bcryptCost)
    options.maxSuppliedCost = max(Bcrypt.maxSuppliedCost, cluster.auth.bcryptCost)
    options.acceptsCommonNames = cluster.tls.client?.authenticatesCommonName ?? false
    if case .jwt(let jwt) = cluster.auth.token {
      let files = [jwt.privateKeyFile, jwt.publicKeyFile]
      let keys = try files.map { try $0.map { try SmallFile.read($0) } }
      do {
        options.jwt = try JWTKey(method: jwt.method.rawValue, privateKey: keys[0], publicKey: keys[1])
      } catch {
        throw KeyFailure(
          description:
            "cannot use \(files.compactMap(\.self).joined(separator: " and ")) for JWT tokens: \(error)")
      }
    }
    self.init(options)
  }

  private struct KeyFailure: Error, CustomStringConvertible {
    let description: String
  }
}
