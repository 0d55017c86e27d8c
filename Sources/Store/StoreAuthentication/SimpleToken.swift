internal import Bytes
internal import PKI
internal import StoreAuthorization

/// A token that is signed with a replicated `TokenKey`, so that every member can verify it without a log entry for
/// each login. Its text is `base64url(payload).base64url(HMAC-SHA256(payload))`.
///
/// A backup contains the keys. Each key therefore signs for a limited time only, after which a leaked copy is useless.
struct SimpleToken {
  /// In seconds.
  let ttl: Int64

  /// A member keeps two keys, so a key must sign for at least as long as its predecessor's tokens live.
  private var keyLifetime: Int64 { max(3600, ttl) }

  func canSign(with key: TokenKey, at time: Int64) -> Bool {
    key.createdAt >= time - keyLifetime
  }

  func sign(user: AuthName, revision: UInt64, key: TokenKey, now: Int64) -> String {
    var payload = ByteWriter()
    payload.varint(key.number)
    payload.varint(UInt64(max(0, now)))
    payload.varint(revision)
    payload.raw(user.bytes)
    let signature = SHA256.hmac(payload.bytes, key: key.secret.bytes)
    return Base64.encode(payload.bytes, .url) + "." + Base64.encode(signature, .url)
  }

  func verify(_ token: String, keys: [TokenKey]) -> TokenClaims? {
    let parts = token.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
    guard parts.count == 2, let payload = Base64.decode(parts[0], .url),
      let signature = Base64.decode(parts[1], .url)
    else { return nil }
    var reader = ByteReader(payload)
    guard let number = try? reader.varint(), let key = keys.first(where: { $0.number == number }),
      isEqualInConstantTime(signature, SHA256.hmac(payload, key: key.secret.bytes)),
      let issued = try? Int64(reader.count(limit: 1 << 40)), canSign(with: key, at: issued),
      let revision = try? reader.varint()
    else { return nil }
    return TokenClaims(
      user: AuthName(bytes: reader.rest()), revision: revision, validThrough: issued + ttl, key: key)
  }
}
