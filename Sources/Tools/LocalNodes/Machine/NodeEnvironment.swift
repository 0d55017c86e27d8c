import Glibc
import KubeObject

/// The environment of a node's services. As under systemd, it is not that of a login: variables such as
/// XDG_RUNTIME_DIR and TMPDIR name directories that the node lacks, and others hold the user's secrets.
package enum NodeEnvironment {
  private static let proxies = ["HTTP_PROXY", "HTTPS_PROXY", "http_proxy", "https_proxy"]
  /// Pulling images needs the proxies and their CAs, and `tern` itself needs the rest.
  private static let inherited =
    proxies + [
      "NO_PROXY", "no_proxy", "SSL_CERT_FILE", "SSL_CERT_DIR", "LD_LIBRARY_PATH", "SWIFT_BACKTRACE", "TZ",
    ]

  /// Returns entries of the form `NAME=value`.
  static func entries(path: [String], caller: (String) -> String? = variable) -> [String] {
    // With the machine's /root, the kubelet would pull every pod's images with the user's Docker logins.
    ["PATH=" + path.joined(separator: ":"), "HOME=/var/lib/kubelet"]
      + inherited.compactMap { name in caller(name).map { "\(name)=\($0)" } }
  }

  /// No proxy can reach the cluster's own addresses, so this process and its children must dial them directly.
  /// Call it before other threads read the environment.
  package static func exemptFromProxies(_ plan: AddressPlan) {
    guard let list = noProxy(plan, caller: variable) else { return }
    for name in ["NO_PROXY", "no_proxy"] { setenv(name, list, 1) }
  }

  /// Returns nil if the caller has no proxy.
  static func noProxy(_ plan: AddressPlan, caller: (String) -> String?) -> String? {
    guard proxies.contains(where: { caller($0) != nil }) else { return nil }
    let present = (caller("NO_PROXY") ?? caller("no_proxy") ?? "").split(separator: ",").map(String.init)
    let ranges = [plan, plan.ipv6].compactMap(\.self).flatMap {
      [$0.nodes, $0.pods, $0.services, $0.loadBalancers]
    }.map(\.text)
    return (present + (ranges + [".svc", ".cluster.local"]).filter { !present.contains($0) }).joined(
      separator: ",")
  }

  static func variable(_ name: String) -> String? {
    getenv(name).flatMap { $0.pointee == 0 ? nil : String(cString: $0) }
  }
}
