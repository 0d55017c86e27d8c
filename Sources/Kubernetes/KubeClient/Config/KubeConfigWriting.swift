internal import Bytes
internal import KubeObject

extension KubeConfig {
  /// Returns a kubeconfig file with these servers, this trust, and the certificate or token. Servers after the first
  /// go into the extension `tern/servers`, which kubectl ignores. Without `user` it names only the cluster.
  package func fileContents(user name: String?) throws(KubeConfigError) -> [UInt8] {
    var file: JSONValue = ["apiVersion": "v1", "kind": "Config"]
    file["clusters"] = [["name": name == nil ? "" : "tern", "cluster": clusterEntry]]
    if let name {
      let context = JSONValue.string(name + "@tern")
      file["users"] = [["name": .string(name), "user": userEntry]]
      file["contexts"] = [["name": context, "context": ["cluster": "tern", "user": .string(name)]]]
      file["current-context"] = context
    }
    do { return try YAML.write(file) } catch { throw KubeConfigError("cannot write a kubeconfig: \(error)") }
  }

  private var clusterEntry: JSONValue {
    var cluster: JSONValue = ["server": .string(servers[0].description)]
    switch trust {
    case .system: break
    case .anyone: cluster["insecure-skip-tls-verify"] = true
    case .caBundle(let material): Self.put(material, "certificate-authority", into: &cluster)
    }
    if let serverName { cluster["tls-server-name"] = .string(serverName) }
    if let proxyURL { cluster["proxy-url"] = .string(proxyURL) }
    if servers.count > 1 {
      let others = JSONValue.array(servers.dropFirst().map { .string($0.description) })
      cluster["extensions"] = [["name": "tern/servers", "extension": ["servers": others]]]
    }
    return cluster
  }

  private var userEntry: JSONValue {
    var user: JSONValue = [:]
    if let identity {
      Self.put(identity.certificate, "client-certificate", into: &user)
      Self.put(identity.key, "client-key", into: &user)
    }
    switch token {
    case nil: break
    case .text(let text): user["token"] = .string(text)
    case .file(let path, _): user["tokenFile"] = .string(path)
    }
    return user
  }

  private static func put(_ material: Material, _ field: String, into entry: inout JSONValue) {
    switch material {
    case .bytes(let bytes): entry[field + "-data"] = .string(Base64.encode(bytes))
    case .file(let path): entry[field] = .string(path)
    }
  }
}

extension KubeConfig.Material {
  /// Returns the PEM, from its file if it has one.
  package func read() throws(KubeConfigError) -> [UInt8] {
    switch self {
    case .bytes(let bytes): bytes
    case .file(let path): try FileReading.bytes(path)
    }
  }
}
