internal import KubeObject
internal import KubeTypes

/// The text of a pod's /etc/hosts.
enum HostsFile {
  static let path = "/etc/hosts"

  static func text(of pod: Pod, addresses: [IPAddress], clusterDomain: String) -> String {
    let hostname = PodHostname(of: pod, clusterDomain: clusterDomain)
    let names = (hostname.fullName.map { $0 + "\t" } ?? "") + hostname.name
    let standard = """
      # Kubernetes-managed hosts file.
      127.0.0.1\tlocalhost
      ::1\tlocalhost ip6-localhost ip6-loopback
      fe00::0\tip6-localnet
      fe00::0\tip6-mcastprefix
      fe00::1\tip6-allnodes
      fe00::2\tip6-allrouters

      """
    return standard + addresses.map { "\($0.text)\t\(names)\n" }.joined() + aliases(of: pod)
  }

  /// For a pod on the host's network.
  static func text(of pod: Pod, nodeFile: String) -> String {
    "# Kubernetes-managed hosts file (host network).\n" + nodeFile + aliases(of: pod)
  }

  private static func aliases(of pod: Pod) -> String {
    let lines = pod.spec.hostAliases.map { ([$0.ip] + $0.hostnames).joined(separator: "\t") + "\n" }
    return lines.isEmpty ? "" : "\n# Entries added by HostAliases.\n" + lines.joined()
  }
}
