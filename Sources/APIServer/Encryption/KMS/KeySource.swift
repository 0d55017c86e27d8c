internal import FoundationEssentials
internal import KubeObject
internal import PKI
internal import SwiftProtobuf

/// The encrypted secret that a value's key comes from, and what the plugin needs to decrypt it. Every stored
/// value has a copy (KEP-3299).
///
/// Invariant: it is within kube-apiserver's limits, so either server reads a value that has it.
struct KeySource: Sendable {
  enum Form: Int32, Sendable {
    /// The secret is the AES-GCM key itself, as Kubernetes wrote before 1.29.
    case key = 0
    /// The secret is a seed, from which each value derives a key of its own.
    case seed = 1
  }

  static let seedBytes = 32
  static let maxKeyIDBytes = 1024
  private static let maxCiphertextBytes = 1024
  private static let maxAnnotationBytes = 32 * 1024
  private static let infoBytes = 32

  let form: Form
  let keyID: String
  let ciphertext: Data
  let annotations: [String: Data]
  /// Identifies all of the above, so that a changed annotation is shown to the plugin too.
  let digest: [UInt8]

  init(_ form: Form, keyID: String, ciphertext: Data, annotations: [String: Data]) throws(KMSFailure) {
    guard (1...Self.maxKeyIDBytes).contains(keyID.utf8.count) else {
      throw KMSFailure("the key ID must have 1 to \(Self.maxKeyIDBytes) bytes")
    }
    guard (1...Self.maxCiphertextBytes).contains(ciphertext.count) else {
      throw KMSFailure("the encrypted seed must have 1 to \(Self.maxCiphertextBytes) bytes")
    }
    guard annotations.reduce(0, { $0 + $1.key.utf8.count + $1.value.count }) <= Self.maxAnnotationBytes else {
      throw KMSFailure("the annotations have more than \(Self.maxAnnotationBytes) bytes")
    }
    guard annotations.keys.allSatisfy(Self.isFullyQualified) else {
      throw KMSFailure("an annotation's key is not a fully qualified domain name")
    }
    self.form = form
    self.keyID = keyID
    self.ciphertext = ciphertext
    self.annotations = annotations
    var parts = [Array(keyID.utf8), Array(ciphertext)]
    for (key, value) in annotations.sorted(by: { $0.key < $1.key }) {
      parts += [Array(key.utf8), Array(value)]
    }
    var bytes = [UInt8(form.rawValue)]
    for part in parts {
      bytes += [UInt8(part.count >> 8), UInt8(part.count & 0xFF)]
      bytes += part
    }
    digest = SHA256.hash(bytes)
  }

  private static func isFullyQualified(_ name: String) -> Bool {
    let domain = name.hasSuffix(".") ? String(name.dropLast()) : name
    let labels = domain.split(separator: ".")
    return NameRules.dnsSubdomain(domain).isEmpty && labels.count >= 2 && labels.allSatisfy { $0.count <= 63 }
  }

  /// Splits what follows the prefix of a stored value into its source and its encrypted data.
  static func parse(_ bytes: ArraySlice<UInt8>) throws(KMSFailure) -> (source: KeySource, data: [UInt8]) {
    guard let object = try? KMSEncryptedObject(serializedBytes: Array(bytes)), !object.encryptedData.isEmpty
    else { throw KMSFailure("it is not an EncryptedObject") }
    guard let form = Form(rawValue: object.sourceType) else {
      throw KMSFailure("its key source has the unknown type \(object.sourceType)")
    }
    let source = try KeySource(
      form, keyID: object.keyID, ciphertext: object.encryptedSource, annotations: object.annotations)
    return (source, Array(object.encryptedData))
  }

  func accepts(secret: [UInt8]) -> Bool {
    switch form {
    case .key: EncryptionKey.Cipher.aesgcm.keyLengths.contains(secret.count)
    case .seed: (Self.seedBytes...Self.maxCiphertextBytes).contains(secret.count)
    }
  }

  /// Returns what follows the prefix of the stored value. AES-GCM authenticates `key`, its key in the store.
  func encrypt(_ value: [UInt8], key: [UInt8], seed: [UInt8]) -> [UInt8]? {
    precondition(form == .seed, "values are written only with seeds")
    guard let data = Self.derivedKey(seed, info: SecureRandom.bytes(Self.infoBytes))?.encrypt(value, key: key)
    else { return nil }
    var object = KMSEncryptedObject()
    object.encryptedData = Data(data)
    object.keyID = keyID
    object.encryptedSource = ciphertext
    object.annotations = annotations
    object.sourceType = form.rawValue
    return try? object.serializedBytes()
  }

  /// - secret: one that this source ``accepts(secret:)``.
  func decrypt(_ data: [UInt8], key: [UInt8], secret: [UInt8]) -> [UInt8]? {
    switch form {
    case .key: EncryptionKey(.aesgcm, prefix: [], secret: secret).decrypt(data, key: key)
    case .seed: Self.derivedKey(secret, info: Array(data.prefix(Self.infoBytes)))?.decrypt(data, key: key)
    }
  }

  /// HKDF-Expand with SHA-256 (RFC 5869, 2.3), whose first block is the whole key. The random `info` precedes
  /// the nonce in the data, and extends it: no key is used twice, so a seed never wears out.
  private static func derivedKey(_ seed: [UInt8], info: [UInt8]) -> EncryptionKey? {
    let secret = SHA256.hmac(info + [1], key: seed)
    // `hmac` returns zeros if OpenSSL fails.
    return secret.contains { $0 != 0 } ? EncryptionKey(.aesgcm, prefix: info, secret: secret) : nil
  }
}
