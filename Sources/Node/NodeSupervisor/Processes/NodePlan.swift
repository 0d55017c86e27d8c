package import HostNetworking

/// One of the processes that make a node. The raw value is its subcommand.
package enum NodeComponent: String, CaseIterable, Sendable {
  case kubelet, proxy, dns
  case nodeNetwork = "node-network"
}

/// Which components a node runs, and what they are told.
package struct NodePlan: Sendable {
  package static let dnsLabel = NodeNetworkKey.dnsPort + "=1053"

  package var components = NodeComponent.allCases
  package var kubeconfig = ""
  package var nodeName: String?
  package var nodeIP: String?
  /// Each is `key=value`.
  package var labels: [String] = []
  package var clusterDNS: String?
  package var clusterDomain: String?
  package var clusterCIDR: String?
  /// Nil means that of the cluster which the node has joined, and otherwise `auto`.
  package var networkMode: NetworkMode?
  package var vxlanPort: Int?
  package var bootstrapKubeconfig: String?
  package var certificateDirectory: String?
  package var clientCAFile: String?
  package var rotatesCertificates = false
  package var cloudProvider: String?
  package var runtimeEndpoint: String?
  /// The resolv.conf for pods, unless the kubelet has a configuration file, which a flag would override.
  var podResolvConf: String?
  /// Where the runtime looks for CNI networks.
  var networkDirectory: String?
  /// Where it looks for CNI plugins, unless it looks where add-ons install theirs.
  var pluginDirectory: String?
  var programPortsFile: String?
  var wireGuardDirectory: String?
  package var pendingImagesFile: String?
  package var logLevel = "info"
  package var logFormat = "text"
  /// They come last, so they override the others.
  package var extraArguments: [NodeComponent: [String]] = [:]

  package init() {}

  /// Returns the command line of a component, beginning with its subcommand.
  package func arguments(of component: NodeComponent) -> [String] {
    var flags: [(name: String, value: String?)] = [
      ("kubeconfig", kubeconfig), ("hostname-override", nodeName), ("log-level", logLevel),
      ("log-format", logFormat),
    ]
    switch component {
    case .kubelet: flags += kubeletFlags
    case .proxy:
      let health = nodeIP?.contains(":") == true ? "::" : nil
      flags += [
        ("cluster-cidr", clusterCIDR), ("healthz-bind-address", health),
        ("program-ports-file", programPortsFile),
      ]
    case .nodeNetwork:
      flags += [
        ("cluster-cidr", clusterCIDR), ("cni-conf-dir", networkDirectory), ("cni-bin-dir", pluginDirectory),
        ("network-mode", networkMode?.rawValue), ("vxlan-port", vxlanPort.map { "\($0)" }),
        ("wireguard-dir", wireGuardDirectory),
      ]
    case .dns: flags += [("cluster-cidr", clusterCIDR), ("cluster-domain", clusterDomain)]
    }
    return [component.rawValue] + flags.compactMap { name, value in value.map { "--\(name)=\($0)" } }
      + extraArguments[component, default: []]
  }

  var hasKubeletFile: Bool {
    extraArguments[.kubelet, default: []].contains {
      ["--config", "--config-dir"].contains($0.prefix { $0 != "=" })
    }
  }

  private var kubeletFlags: [(name: String, value: String?)] {
    let labels = (components.contains(.dns) ? [Self.dnsLabel] : []) + labels
    let rotates = rotatesCertificates ? "true" : nil
    return [
      ("node-ip", nodeIP), ("node-labels", labels.isEmpty ? nil : labels.joined(separator: ",")),
      ("cluster-dns", clusterDNS),
      ("cluster-domain", clusterDomain ?? clusterDNS.map { _ in "cluster.local" }),
      ("bootstrap-kubeconfig", bootstrapKubeconfig), ("cert-dir", certificateDirectory),
      ("client-ca-file", clientCAFile), ("rotate-certificates", rotates),
      ("rotate-server-certificates", rotates),
      ("cloud-provider", cloudProvider), ("container-runtime-endpoint", runtimeEndpoint),
      ("resolv-conf", hasKubeletFile ? nil : podResolvConf), ("pending-images-file", pendingImagesFile),
    ]
  }
}
