import APICredentials
import Certificates
import Glibc
import Host
import KubeClient
import KubeObject
import LocalNodes
import PKI
import StoreConfiguration

/// The credentials and the command line of a real node.
struct RealNodeSetup {
  let node: LocalNode
  let plan: AddressPlan
  let credentials: ClusterCredentials

  private var addresses: [IPAddress] { plan.stacks.map { $0.node(node.number) } }

  /// Copies the node's kubeconfig and the CA into its directory, and issues its serving certificate.
  func writeCredentials(kubeconfig: String) throws {
    let directory = node.kubernetesDirectory
    try Directories.create(directory)
    let bundle = try SmallFile.read(credentials.caFile)
    try SmallFile.replace(directory + "/ca.crt", with: bundle)
    try SmallFile.replace(directory + "/kubelet.conf", with: try SmallFile.read(kubeconfig), mode: 0o600)
    let now = Timestamp.now().seconds
    guard let ca = try credentials.issuer(now: now) else { return }
    let spec = LeafSpec(
      subject: DistinguishedName(commonName: "system:node:" + node.name, organizations: ["system:nodes"]),
      names: AlternativeNames(dns: [node.name], addresses: addresses.map(\.bytes)), forServer: true)
    let files = LeafFiles(
      certificate: directory + "/kubelet.crt", key: directory + "/kubelet.key", custody: .exclusive)
    var leaf = try StoredLeaf(spec, in: files)
    // Nothing renews it while the node runs, so each start gives it a whole year.
    try leaf.ensure(issuer: LeafIssuer(ca), policy: RenewalPolicy(.atExpiry, renewsAll: true), now: now)
  }

  /// The arguments of `tern` in the node.
  func arguments(for nodes: NodeConfiguration) -> [String] {
    let files = LocalNode.kubernetesMountPoint
    var kubelet = [
      "--pod-manifest-path=\(files)/manifests",
      "--node-lease-duration=\(nodes.leaseDuration.components.seconds)s",
      "--localhost-registry-address=\(plan.gateway.text)",
    ]
    if credentials.canSign {
      kubelet += ["--tls-cert-file=\(files)/kubelet.crt", "--tls-private-key-file=\(files)/kubelet.key"]
    }
    let mode = nodes.networkMode == .auto ? [] : ["--network-mode=\(nodes.networkMode.rawValue)"]
    return [
      "node", "--kubeconfig", files + "/kubelet.conf", "--client-ca-file", files + "/ca.crt",
      "--hostname-override",
      node.name, "--node-ip", addresses.map(\.text).joined(separator: ","), "--cluster-dns",
      plan.primary.clusterDNS.text,
      "--cluster-cidr",
      plan.list(\.pods),
    ] + mode + kubelet.map { "--kubelet-arg=" + $0 }
      + Self.registryArguments(for: nodes, machine: plan.gateway)
  }

  /// A node has a loopback interface of its own, so the machine's registry is a mirror at the machine's address.
  static func registryArguments(for nodes: NodeConfiguration, machine: IPAddress) -> [String] {
    func fromNode(_ host: Substring) -> String {
      let name = host.prefix { $0 != ":" && $0 != "/" }
      return ["localhost", "127.0.0.1"].contains(name)
        ? machine.text + host.dropFirst(name.count) : String(host)
    }
    let mirrors = nodes.registryMirrors.map { mirror in
      let parts = mirror.split(separator: "://", maxSplits: 1)
      return "--registry-mirror=" + (parts.count == 2 ? "\(parts[0])://\(fromNode(parts[1]))" : mirror)
    }
    return mirrors
      + nodes.httpRegistries.flatMap { registry in
        let host = fromNode(registry[...])
        return ["--http-registry=" + host]
          + (host == registry ? [] : ["--registry-mirror=\(registry)=http://\(host)"])
      }
  }
}

extension ClusterCredentials {
  /// The key of an external CA is kept elsewhere.
  var canSign: Bool { access(caKeyFile, F_OK) == 0 }
}
