internal import Host
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import Logging
internal import MachineState
internal import NodeCredentials
internal import NodeSupervisor
internal import PKI

/// The CA bundle and the certificates of a machine's node. Its components reload the files that this writes.
struct NodeCertificates: Sendable {
  let machine: Machine

  private var state: NodeState { NodeState(directory: machine.layout.nodeDirectory) }
  private var name: String { machine.configuration.name }

  /// Takes the bundle and gets certificates from its issuer, unless this is a master, whose files come from the
  /// store. Then it confirms the bundle on the Node, or says there what is missing.
  func follow(_ bundle: PublishedBundle) async throws -> CertificateRenewal.RotationState {
    if !machine.isMaster {
      let present = try SmallFile.read(state.caFile)
      if present != bundle.certificates.pem {
        guard try bundle.isSigned(byOneOf: Certificate.all(pem: present)) else {
          throw CommandFailure("the CA bundle in cluster-info is not signed by a CA of \(state.caFile)")
        }
        try SmallFile.replace(state.caFile, with: bundle.certificates.pem)
        machine.logger.notice("took the cluster's new CA bundle")
      }
      for (file, leaf, order) in orders() where !leaf.isIssued(by: bundle.issuer) {
        try await report("is waiting for a certificate for \(file); see kubectl get csr")
        let pair = try await place(order)
        // The signer may not have the new key yet.
        guard pair.leaf.isIssued(by: bundle.issuer) else { return .waiting }
        try pair.store(at: file)
      }
    }
    let outdated = podBundles().first { file in
      bundle.supersedes((try? Certificate.all(pem: SmallFile.read(file, limit: 1 << 16))) ?? [])
    }
    try await report(bundle.confirmation(except: outdated))
    return outdated == nil ? .confirmed : .waitingForPods
  }

  func renew() async throws {
    for (file, _, order) in orders() { try await place(order).store(at: file) }
  }

  /// The certificates that the cluster has issued, and the orders for their successors.
  private func orders() -> [(file: String, leaf: Certificate, order: CertificateOrder)] {
    [state.certificateFile, state.servingFile].compactMap { file in
      guard let leaf = KeyPair.stored(at: file)?.leaf else { return nil }
      let isServing = file == state.servingFile
      return (
        file, leaf,
        isServing ? .serving(nodeName: name, names: leaf.alternativeNames) : .client(nodeName: name)
      )
    }
  }

  private func place(_ order: CertificateOrder) async throws -> KeyPair {
    try await machine.withAPI { try await order.place(with: $0, logger: machine.logger) }
  }

  private func report(_ text: String) async throws {
    try await machine.withAPI { client in
      let path = RequestText.path(.nodes, namespace: "", name: name)
      let node = try await client.raw("GET", path).json()
      guard node.string(at: "metadata", "annotations", PublishedBundle.annotation) != text else { return }
      var patch: JSONValue = [:]
      patch.set("metadata", "annotations", PublishedBundle.annotation, to: .string(text))
      _ = try await client.raw("PATCH", path, body: patch.encoded(), contentType: PatchType.merge.rawValue)
    }
  }

  /// The CAs that pods have beside their tokens. Most are copies of kube-root-ca.crt, but a pod can put anything there.
  private func podBundles() -> [String] {
    let flag = "--root-dir="
    let given = machine.configuration.arguments[.node]?.compactMap { word in
      word.firstRange(of: flag).map { String(word[$0.upperBound...]) }
    }
    let root = given?.last ?? machine.layout.root + "/var/lib/kubelet"
    return FilePattern.matches(root + "/pods/*/volumes/kubernetes.io~projected/kube-api-access-*/ca.crt")
  }
}
