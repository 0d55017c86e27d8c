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
  /// Descriptions of what lacks the bundle.
  struct Laggards: Equatable {
    /// The cluster would break if the rotation went on without these.
    var required: [String] = []
    /// Only the pods concerned would.
    var optional: [String] = []
  }

  /// On each Node: the machine's `confirmation`, or else what it is waiting for.
  static let annotation = "tern.dev/ca-bundle"
  private static let exception = " except "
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

  /// Whether a pod's file has the bundle of an earlier step. That has a CA in common with this one, which the file of a
  /// pod that belongs to another cluster has not.
  func supersedes(_ other: [Certificate]) -> Bool {
    !other.isEquivalent(to: certificates)
      && other.contains { old in certificates.contains { $0.der == old.der } }
  }

  /// The annotation of a machine that has done its own part, with the file of a pod that lacks the bundle.
  func confirmation(except file: String?) -> String { digest + (file.map { Self.exception + $0 } ?? "") }

  /// Describes each of these Nodes that has not confirmed the bundle, and those of these ConfigMaps that lack it.
  func laggards(nodes: [JSONValue], rootCAs: [JSONValue]) -> Laggards {
    // A node writes the text, so none of its control characters may reach a terminal.
    func quoted(_ text: some StringProtocol) -> String { String(text.prefix(200)).debugDescription }
    let digest = digest
    var late = Laggards()
    for node in nodes {
      let state = node.string(at: "metadata", "annotations", Self.annotation)
      if state.hasPrefix(digest + Self.exception) {
        let file = state.dropFirst(digest.count + Self.exception.count)
        let text = "a pod on node \(node.name) with the previous bundle in \(quoted(file))"
        // Without its kubelet, no pod there gets the bundle.
        if node.holds("Ready") { late.optional.append(text) } else { late.required.append(text) }
      } else if state != digest {
        let reason = state.isEmpty || state.hasPrefix("sha256:") ? "" : " " + quoted(state)
        late.required.append("node \(node.name)\(reason)")
      }
    }
    let namespaces = rootCAs.filter {
      (try? Certificate.all(pem: $0.string(at: "data", "ca.crt").utf8))?.isEquivalent(to: certificates)
        != true
    }.map(\.namespace)
    // No tenant writes this one, so it shows whether the controller manager publishes the bundle at all.
    if namespaces.contains("kube-system") {
      late.required.append("kube-root-ca.crt in kube-system")
    } else if let first = namespaces.first {
      let more = namespaces.count > 1 ? " and \(namespaces.count - 1) more namespaces" : ""
      late.optional.append("kube-root-ca.crt in \(first)\(more)")
    }
    return late
  }
}
