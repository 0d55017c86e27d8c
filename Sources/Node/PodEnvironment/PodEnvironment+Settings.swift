package import KubeObject
package import KubeTypes

extension PodEnvironment {
  package struct Settings: Sendable {
    /// Pods' files are in `pods/UID` below it, in upstream's layout.
    package var rootDirectory = "/var/lib/kubelet"
    package var nodeName: String
    package var nodeIPs: [IPAddress] = []
    /// Stands in for the limits of a container that has none.
    package var allocatable = FieldMap<Quantity>()
    package var clusterDNS: [IPAddress] = []
    package var clusterDomain = ""
    /// The node's resolver configuration. Empty means that pods inherit nothing.
    package var resolvConf = "/etc/resolv.conf"
    /// Pods on the host's network get a copy of this file.
    package var hostsFile = "/etc/hosts"

    package init(nodeName: String) { self.nodeName = nodeName }
  }
}
