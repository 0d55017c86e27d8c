internal import CredentialProviders
internal import KubeObject
internal import PKI
internal import PodEnvironment

/// A login for a pull, and who may use the image that it brings (KEP-2535).
struct PullCredential: Sendable {
  /// The grant of a pull that every pod of the node could make.
  static let anyone = "anyone"

  let username: String
  let password: String
  /// A pod may use the image if one of its credentials shares one of these.
  let grants: [String]

  /// A Secret stays good when its password is rotated, and a login when it is copied to another Secret.
  init(_ credential: RegistryCredential) {
    (username, password) = (credential.username, credential.password)
    let login = "\(username.utf8.count):\(username)\(password)"
    let hash = "login:" + Hex.encode(SHA256.hash(Array(login.utf8)))
    grants = credential.secretUID.isEmpty ? [hash] : [hash, "secret:" + credential.secretUID]
  }

  init(ofNode credential: RegistryCredential) {
    (username, password, grants) = (credential.username, credential.password, [Self.anyone])
  }

  /// A provider's logins change all the time, so what counts is for whom it has given them (KEP-4412).
  init(_ credential: ProvidedCredential) {
    (username, password) = (credential.username, credential.password)
    grants = [credential.accountUID.map { "account:" + $0 } ?? Self.anyone]
  }
}
