internal import Encryption
internal import Host
internal import KubeObject
internal import KubeSchema

/// Converts between the values of a snapshot and API objects, with a cluster's encryption keys.
struct SnapshotCodec: Sendable {
  private static let kmsPrefix = Array("k8s:enc:kms:v2:".utf8)

  /// What the keys of all API objects begin with, without a slash at its end.
  let prefix: String
  let cipher: OfflineCipher

  /// `encryption` is the content of encryption.yaml.
  init(encryption: [UInt8]?, prefix: String) throws(CommandFailure) {
    self.prefix = prefix
    do {
      cipher = OfflineCipher(
        try encryption.map(EncryptionConfiguration.init(parsing:)) ?? .init(), prefix: prefix)
    } catch {
      throw CommandFailure("the encryption configuration is invalid: \(error)", status: .configuration)
    }
  }

  /// Returns nil if only a KMS plugin can decrypt the value.
  func decode(_ value: [UInt8], key: [UInt8]) throws -> JSONValue? {
    switch cipher.decrypt(value, key: key) {
    case .needsPlugin: return nil
    case .failure(let cause):
      if value.starts(with: Self.kmsPrefix) {
        let name = value.dropFirst(Self.kmsPrefix.count).prefix(100).prefix { $0 != UInt8(ascii: ":") }
        throw CommandFailure(
          "it needs the KMS plugin \(String(decoding: name, as: UTF8.self)). Start that plugin, and append its "
            + "provider to the encryption configuration.")
      }
      throw CommandFailure(cause.replacing("--encryption-provider-config", with: "encryption.yaml"))
    case .value(let plain):
      // A parser's message could quote a Secret.
      guard let object = try? Self.parse(plain), object.object != nil else {
        throw CommandFailure("it is no API object in protobuf or JSON")
      }
      return object
    }
  }

  /// Only for the built-in kinds that are stored as protobuf.
  func encode(_ object: JSONValue, key: [UInt8]) throws -> [UInt8] {
    let kind = GroupVersionKind(apiVersion: object.apiVersion, kind: object.kind)
    guard let type = Schema.shared.type(of: kind) else {
      throw CommandFailure("\(String(decoding: key, as: UTF8.self)) is of no known kind")
    }
    guard let value = cipher.encrypt(try Protobuf.envelope(object, kind: kind, type: type), key: key) else {
      throw CommandFailure("only a KMS plugin can encrypt \(String(decoding: key, as: UTF8.self))")
    }
    return value
  }

  private static func parse(_ plain: [UInt8]) throws -> JSONValue {
    guard let envelope = try? Protobuf.open(plain) else { return try JSONValue.parse(plain, limits: .stored) }
    // A snapshot of etcd may have versions of which this release knows no fields.
    var object =
      try Schema.shared.type(of: envelope.kind).map { try Protobuf.decode(plain[envelope.raw], as: $0) }
      ?? [:]
    object["apiVersion"] = .string(envelope.kind.apiVersion)
    object["kind"] = .string(envelope.kind.kind)
    return object
  }
}
