internal import Bytes
internal import Host
package import KubeObject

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

  /// Returns the response to an admitted master: `{"settings": {...}, "keys": {path: base64}}`.
  package static func response(from directory: String) throws -> JSONValue {
    var keys: JSONValue = [:]
    for path in requiredKeys + optionalKeys {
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
