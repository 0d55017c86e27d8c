internal import Bytes
internal import Host
package import KubeObject
internal import PKI

/// The files of a master's state directory that a new master is given.
package enum SharedFiles {
  package static let settings = "cluster.json"
  package static let requiredKeys = [
    "certs/ca.crt", "certs/ca.key", "kubernetes/ca.crt", "kubernetes/ca.key", "kubernetes/sa.key",
  ]
  package static let optionalKeys = [
    "certs/ca.crl", "kubernetes/front-proxy-ca.crt", "kubernetes/front-proxy-ca.key", "encryption.yaml",
    "cluster.key", "kubernetes/ca-cross.crt", caGeneration,
  ]
  /// The generation of the record of the CAs that the master has last applied.
  package static let caGeneration = "certs/ca.generation"

  /// An arbiter has it in place of cluster.key.
  package static let arbiterKey = "certs/ca.arbiter-key"

  /// Whether the file is one of the store's, which are all that an arbiter gets.
  package static func belongsToStore(_ path: String) -> Bool { path.hasPrefix("certs/") }

  /// The key that seals the arbiter's copy of the store's CA. It does not reveal cluster.key.
  package static func arbiterKey(from clusterKey: [UInt8]) -> [UInt8] {
    SHA256.hmac(Array("tern arbiter key".utf8), key: clusterKey)
  }

  /// Returns the response to an admitted master or arbiter: `{"settings": {...}, "keys": {path: base64}}`.
  package static func response(from directory: String, forArbiter: Bool = false) throws -> JSONValue {
    var keys: JSONValue = [:]
    if forArbiter {
      keys[arbiterKey] = .string(
        Base64.encode(arbiterKey(from: try SmallFile.read(directory + "/cluster.key"))))
    }
    for path in requiredKeys + optionalKeys where !forArbiter || belongsToStore(path) {
      let file = directory + "/" + path
      let bytes = try requiredKeys.contains(path) ? SmallFile.read(file) : SmallFile.readIfPresent(file)
      keys[path] = bytes.map { .string(Base64.encode($0)) }
    }
    let file = directory + "/" + settings
    guard let settings = try? JSONValue.parse(try SmallFile.read(file, limit: 1 << 20)) else {
      throw CommandFailure("\(file) is unreadable or is not JSON")
    }
    return ["settings": settings, "keys": keys]
  }
}
