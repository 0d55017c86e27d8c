import Keyspace
import PKI
import StoreAuthentication
import StoreAuthorization

private let ca = Result {
  try CertificateAuthority.make(commonName: "ca", notBefore: 0, notAfter: 1, key: .generateP256())
}

/// Simple tokens, and JSON Web Tokens with a secret and with a key pair. Each call makes new keys.
private func authenticators() throws -> [StoreAuthenticator] {
  let pem = try PrivateKey.generateP256().pem
  let keys = try ["HS256", "ES256"].map {
    try JWTKey(method: $0, privateKey: Array(pem.utf8), publicKey: nil)
  }
  return ([nil] + keys).map { key in
    var options = StoreAuthenticator.Options()
    options.jwt = key
    options.now = { 10 }
    return StoreAuthenticator(options)
  }
}

private let verifiers = Result { try authenticators() }

/// Its only token key has a secret that no input knows.
private let authState = Result {
  var state = try sampleSystemState().auth
  state.removeTokenKeys()
  let key = TokenKey(
    number: state.lastTokenKeyNumber + 1, createdAt: 5, secret: Secret(SecureRandom.bytes(32)))
  try state.apply(.addTokenKey(key), by: .system)
  return state
}

extension FuzzTarget {
  /// The input as a token that no key of this process has signed, and as the claims of one that is signed.
  static let tokens = FuzzTarget(name: "tokens", maxBytes: 2048) { bytes in
    let (text, state) = (String(decoding: bytes, as: UTF8.self), try authState.get())
    for verifier in try verifiers.get() {
      try checkEqual(
        verifier.caller(for: .token(text), in: state), StoreAuthenticator.invalidCaller, "a forged token")
      guard let key = verifier.options.jwt else { continue }
      let signed = try key.sign(claims: bytes)
      try checkEqual(key.verifiedClaims(of: signed.utf8), bytes, "the claims of a signed token")
      // A new one, so that the cache of verified tokens does not grow.
      _ = StoreAuthenticator(verifier.options).caller(for: .token(signed), in: state)
    }
  } seeds: {
    var state = try sampleSystemState().auth
    try state.apply(.addTokenKey(TokenKey(number: 2, createdAt: 5, secret: Secret([4]))), by: .system)
    let foreign = try zip(["simple", "hmac", "ecdsa"], authenticators()).map { name, issuer in
      guard case .token(let token) = issuer.issueToken(for: .root, revision: 1, in: state) else {
        throw Broken(description: "no \(name) token is issued")
      }
      return (name, Array(token.utf8))
    }
    return foreign + [("claims", Array(#"{"username":"root","revision":1e30,"exp":99,"nbf":0}"#.utf8))]
  }

  /// A file of certificate revocation lists.
  static let revocationList = FuzzTarget(name: "revocation-list", maxBytes: 1024) { bytes in
    guard let list = try? RevocationList(parsing: bytes) else { return }
    let pem = try list.pem(signedBy: ca.get(), now: 0)
    try checkEqual(try RevocationList(parsing: Array(pem.utf8)), list, "a list that was written again")
  } seeds: {
    var list = RevocationList()
    list.insert(try ca.get().certificate)
    let pem = Array(try list.pem(signedBy: ca.get(), now: 0).utf8)
    return [("pem", pem), ("der", PEM.blocks(pem)[0].der), ("cut-off", pem + pem.dropLast(40))]
  }
}
