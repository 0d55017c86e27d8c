internal import BootstrapTokens
internal import Bytes
internal import KubeObject
internal import PKI

/// The Kubernetes CAs that all nodes are to trust at one step of a rotation. Only then does cluster-info have it.
///
/// The CA that issues signs the bundle. Otherwise whoever may edit that ConfigMap could replace every node's CA.
///
/// Invariant: it is not empty, and the first CA is the one that issues.
struct PublishedBundle: Sendable {
  /// On each Node: the `digest` that the machine has reached, or else what it is waiting for.
  static let annotation = "tern.dev/ca-bundle"
  private static let key = "tern.dev.ca-rotation"
  private static let signatureKey = key + ".signature"

  let certificates: [Certificate]
  private let signature: [UInt8]

  var issuer: Certificate { certificates[0] }
  var digest: String { "sha256:" + Hex.encode(SHA256.hash(certificates.pem)) }

  init(of files: CAFiles) throws {
    let issuer = try files.issuer(of: .kubernetes)
    certificates =
      [issuer.certificate] + files.bundle(of: .kubernetes).filter { $0.der != issuer.certificate.der }
    signature = try issuer.key.sign(Self.key.utf8 + certificates.pem)
  }

  /// Returns nil if no rotation is under way.
  init?(clusterInfo: JSONValue) {
    guard let all = try? Certificate.all(pem: clusterInfo.string(at: "data", Self.key).utf8) else {
      return nil
    }
    certificates = all
    signature = Base64.decode(clusterInfo.string(at: "data", Self.signatureKey).utf8) ?? []
  }

  func isSigned(byOneOf trusted: [Certificate]) -> Bool {
    trusted.contains {
      (try? $0.publicKey())?.verify(Self.key.utf8 + certificates.pem, signature: signature) == true
    }
  }

  /// Returns cluster-info with these CAs for machines that join and, while `isRotating`, for those that have joined.
  func updating(_ clusterInfo: JSONValue, isRotating: Bool) throws -> JSONValue {
    var data = clusterInfo["data"] ?? [:]
    // Each signature is different, so one that is valid stays.
    let present = PublishedBundle(clusterInfo: clusterInfo)
    if !isRotating || present?.digest != digest || present?.isSigned(byOneOf: [issuer]) != true {
      data[Self.key] = isRotating ? .string(String(decoding: certificates.pem, as: UTF8.self)) : nil
      data[Self.signatureKey] = isRotating ? .string(Base64.encode(signature)) : nil
    }
    if !ClusterInfo.certificates(in: clusterInfo).isEquivalent(to: certificates),
      var kubeconfig = try? YAML.parse(Array(data.string(at: ClusterInfo.kubeconfigKey).utf8)),
      var cluster = kubeconfig["clusters"]?.array?.first
    {
      cluster.set("cluster", "certificate-authority-data", to: .string(Base64.encode(certificates.pem)))
      kubeconfig["clusters"] = [cluster]
      data[ClusterInfo.kubeconfigKey] = .string(String(decoding: try YAML.write(kubeconfig), as: UTF8.self))
    }
    var info = clusterInfo
    info["data"] = data
    return info
  }

  /// Describes each of these Nodes that has not confirmed the bundle, and those of these ConfigMaps that lack it.
  func laggards(nodes: [JSONValue], rootCAs: [JSONValue]) -> [String] {
    let digest = digest
    let lateNodes = nodes.compactMap { node -> String? in
      let state = node.string(at: "metadata", "annotations", Self.annotation)
      guard state != digest else { return nil }
      // A node writes the text, so none of its control characters may reach a terminal.
      let reason =
        state.isEmpty || state.hasPrefix("sha256:") ? "" : " \(String(state.prefix(200)).debugDescription)"
      return "node \(node.name)\(reason)"
    }
    let lateNamespaces = rootCAs.filter {
      (try? Certificate.all(pem: $0.string(at: "data", "ca.crt").utf8))?.isEquivalent(to: certificates)
        != true
    }
    let more = lateNamespaces.count > 1 ? " and \(lateNamespaces.count - 1) more namespaces" : ""
    return lateNodes + lateNamespaces.prefix(1).map { "kube-root-ca.crt in \($0.namespace)\(more)" }
  }
}
