internal import Bytes
internal import KubeObject
internal import KubeSchema
internal import PKI

/// Service accounts by their tokens (RFC 7519): those that `TokenIssuer` gives, and the older ones that lie
/// in secrets and never end. What a token is bound to must still be there.
struct ServiceAccountTokens: Sendable {
  /// Of tokens in secrets.
  private static let legacyIssuer = "kubernetes/serviceaccount"
  /// How far clocks may be apart, in seconds.
  private static let leeway: Int64 = 60

  let issuers: [String]
  /// The server's own, by which tokens are for it.
  let audiences: [String]
  let keys: TokenKeys
  let reader: any ObjectReader
  let secretUses = AsyncStream.makeStream(of: TokenSecretUse.self, bufferingPolicy: .bufferingNewest(256))

  /// nil for what isn't a token of one of our issuers.
  func identity(
    of token: String, for requested: [String], now: Timestamp
  ) async throws(CredentialError) -> TokenIdentity? {
    guard let parsed = JWT.parse(token.utf8), let claims = try? JSONValue.parse(parsed.claims) else {
      return nil
    }
    let issuer = claims.string(at: "iss")
    guard exactly(issuer, Self.legacyIssuer) || issuers.has(issuer) else { return nil }
    try check(parsed)
    var meant = claims["aud"]?.string.map { [$0] } ?? claims.strings(at: "aud")
    let hasAudience = !meant.isEmpty
    if !hasAudience { meant = audiences }
    let shared = requested.filter { meant.has($0) }
    guard !shared.isEmpty || audiences.isEmpty else {
      throw .refused(
        "token audiences \(meant.goList) is invalid for the target audiences \(requested.goList)")
    }
    var identity =
      exactly(issuer, Self.legacyIssuer)
      ? try await legacyIdentity(token, claims, now) : TokenIdentity(user: try await boundUser(claims, now))
    identity.audiences = shared
    identity.expires = Self.seconds(claims["exp"]).map { $0 &+ Self.leeway } ?? .max
    let subject = claims.string(at: "sub")
    if !hasAudience { identity.annotate("legacy-token", subject) }
    if let due = Self.seconds(claims["kubernetes.io"]?["warnafter"]), due > 0, now.seconds > due {
      identity.annotate(
        "stale-token", "subject: \(subject), seconds after warning threshold: \(now.seconds - due)")
    }
    return identity
  }

  private func check(_ token: JWT.Token) throws(CredentialError) {
    guard let header = try? JSONValue.parse(token.header) else { throw .refused("invalid token header") }
    let candidates = keys.candidates(header.string(at: "kid"))
    guard !candidates.isEmpty else { throw .refused("invalid signature, no keys found") }
    let algorithm = header.string(at: "alg")
    guard candidates.contains(where: { JWT.verify(token, key: $0, algorithm: algorithm) }) else {
      throw .refused("go-jose/go-jose: error in cryptographic primitive")
    }
  }

  private static func seconds(_ claim: JSONValue?) -> Int64? {
    claim?.int64 ?? claim?.double.flatMap { Int64(exactly: $0.rounded(.down)) }
  }

  private func boundUser(_ claims: JSONValue, _ now: Timestamp) async throws(CredentialError) -> UserInfo {
    if let end = Self.seconds(claims["exp"]), now.seconds > end &+ Self.leeway {
      throw .refused("service account token has expired")
    }
    if let start = Self.seconds(claims["nbf"]), now.seconds < start &- Self.leeway {
      throw .refused("service account token is not valid yet")
    }
    let own = claims["kubernetes.io"] ?? .null
    let name = ServiceAccountName(
      namespace: own.string(at: "namespace"), name: own.string(at: "serviceaccount", "name"))
    let uid = own.string(at: "serviceaccount", "uid")
    try await checkAccount(name, uid, now)
    var user = UserInfo(name: name.userName, uid: uid, groups: name.groups)
    if let secret = own["secret"] {
      try await checkBound(
        "secret", secret, GroupResource(group: "", resource: "secrets"), name.namespace, now)
    }
    if let pod = own["pod"] {
      try await checkBound("pod", pod, GroupResource(group: "", resource: "pods"), name.namespace, now)
      user.extra[KnownExtra.podName] = [pod.string(at: "name")]
      user.extra[KnownExtra.podUID] = [pod.string(at: "uid")]
    }
    if let node = own["node"] {
      // The node of a pod's token is only told: the pod is what the token lives with.
      if own["pod"] == nil {
        try await checkBound("node", node, GroupResource(group: "", resource: "nodes"), "", now)
      }
      user.extra[KnownExtra.nodeName] = [node.string(at: "name")]
      if !node.string(at: "uid").isEmpty { user.extra[KnownExtra.nodeUID] = [node.string(at: "uid")] }
    }
    let id = claims.string(at: "jti")
    if !id.isEmpty { user.extra[KnownExtra.credential] = ["JTI=" + id] }
    return user
  }

  private func checkAccount(_ name: ServiceAccountName, _ uid: String, _ now: Timestamp)
    async throws(CredentialError)
  {
    let resource = GroupResource(group: "", resource: "serviceaccounts")
    guard let account = try await object(resource, name.namespace, name.name, uid) else {
      throw .refused(APIStatus.notFound(resource, name.name).message)
    }
    if isGone(account, now) {
      throw .refused("service account \(name.namespace)/\(name.name) has been deleted")
    }
    guard exactly(account.uid, uid) else {
      throw .refused("service account UID (\(account.uid)) does not match claim (\(uid))")
    }
  }

  private func checkBound(
    _ kind: String, _ reference: JSONValue, _ resource: GroupResource, _ namespace: String, _ now: Timestamp
  ) async throws(CredentialError) {
    let uid = reference.string(at: "uid")
    guard let object = try await object(resource, namespace, reference.string(at: "name"), uid),
      !isGone(object, now)
    else { throw .refused("service account token has been invalidated") }
    guard exactly(object.uid, uid) else {
      throw .refused("\(kind) UID (\(object.uid)) does not match service account \(kind) ref claim (\(uid))")
    }
  }

  /// Whether the object should have gone by now.
  private func isGone(_ object: JSONValue, _ now: Timestamp) -> Bool {
    guard let deleted = Timestamp(rfc3339: object.string(at: "metadata", "deletionTimestamp")) else {
      return false
    }
    return deleted < now.adding(seconds: -Self.leeway)
  }

  /// From the cache where it has the very object, else from the store, for the cache may be behind.
  private func object(
    _ resource: GroupResource, _ namespace: String, _ name: String, _ uid: String
  ) async throws(CredentialError) -> JSONValue? {
    do {
      if let known = try await reader.object(resource, namespace: namespace, name: name, isNewest: false),
        exactly(known.uid, uid)
      {
        return known
      }
      return try await reader.object(resource, namespace: namespace, name: name, isNewest: true)
    } catch {
      throw .unreadable(error)
    }
  }
}

extension ServiceAccountTokens {
  private static let claim = "kubernetes.io/serviceaccount/"

  /// Such a token lives as long as the secret that holds it.
  private func legacyIdentity(_ token: String, _ claims: JSONValue, _ now: Timestamp)
    async throws(CredentialError)
    -> TokenIdentity
  {
    var parts: [String] = []
    for (claim, title) in [
      ("namespace", "namespace"), ("secret.name", "secretName"),
      ("service-account.name", "serviceAccountName"), ("service-account.uid", "serviceAccountUID"),
    ] {
      let value = claims.string(at: Self.claim + claim)
      guard !value.isEmpty else { throw .refused("\(title) claim is missing") }
      parts.append(value)
    }
    let name = ServiceAccountName(namespace: parts[0], name: parts[2])
    guard exactly(claims.string(at: "sub"), name.userName) else { throw .refused("sub claim is invalid") }
    let secrets = GroupResource(group: "", resource: "secrets")
    guard let secret = try await newest(secrets, name.namespace, parts[1]),
      secret.string(at: "metadata", "deletionTimestamp").isEmpty
    else { throw .refused("Token has been invalidated") }
    guard Base64.decode(secret.string(at: "data", "token").utf8) == Array(token.utf8) else {
      throw .refused("Token does not match server's copy")
    }
    let accounts = GroupResource(group: "", resource: "serviceaccounts")
    guard let account = try await newest(accounts, name.namespace, name.name) else {
      throw .refused(APIStatus.notFound(accounts, name.name).message)
    }
    guard account.string(at: "metadata", "deletionTimestamp").isEmpty else {
      throw .refused("ServiceAccount \(name.namespace)/\(name.name) has been deleted")
    }
    guard exactly(account.uid, parts[3]) else {
      throw .refused("ServiceAccount UID (\(account.uid)) does not match claim (\(parts[3]))")
    }
    let use = TokenSecretUse(namespace: name.namespace, name: parts[1], uid: secret.uid, time: now)
    if use.recorded(in: secret) != nil { secretUses.continuation.yield(use) }
    let label = "kubernetes.io/legacy-token-invalid-since"
    guard secret.string(at: "metadata", "labels", label).isEmpty else {
      RequestNotes.current?.annotate(
        "authentication.k8s.io/legacy-token-invalidated", "\(parts[1])/\(name.namespace)")
      throw .refused(
        "the token in secret \(name.namespace)/\(parts[1]) for service account "
          + "\(name.namespace)/\(name.name) has been marked invalid. Use tokens from the TokenRequest API "
          + "or manually created secret-based tokens, or remove the '\(label)' label from the secret to "
          + "temporarily allow use of this token")
    }
    var identity = TokenIdentity(user: UserInfo(name: name.userName, uid: parts[3], groups: name.groups))
    if account.array(at: "secrets").contains(where: { exactly($0.string(at: "name"), parts[1]) }) {
      identity.annotate("legacy-token-autogenerated-secret", parts[1])
      identity.warning =
        "Use tokens from the TokenRequest API or manually created secret-based tokens instead of "
        + "auto-generated secret-based tokens."
    } else {
      identity.annotate("legacy-token-manual-secret", parts[1])
    }
    return identity
  }

  private func newest(
    _ resource: GroupResource, _ namespace: String, _ name: String
  ) async throws(CredentialError) -> JSONValue? {
    do {
      return try await reader.object(resource, namespace: namespace, name: name, isNewest: true)
    } catch {
      throw .unreadable(error)
    }
  }
}

extension TokenIdentity {
  fileprivate mutating func annotate(_ name: String, _ value: String) {
    annotations.append(RequestNotes.Annotation(key: "authentication.k8s.io/" + name, value: value))
  }
}
