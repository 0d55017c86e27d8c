import StoreConfiguration
import Testing

@testable import LocalNodes

@Suite("The environment of a node")
struct NodeEnvironmentTests {
  private let login = [
    "XDG_RUNTIME_DIR": "/run/user/0", "NOTIFY_SOCKET": "/run/notify", "HOME": "/home/ada",
    "HTTPS_PROXY": "http://proxy:3128", "no_proxy": "example.org",
  ]

  @Test("given a login's variables, then only the proxy's reach the node")
  func entries() {
    #expect(
      NodeEnvironment.entries(path: ["/bin", "/sbin"]) { login[$0] } == [
        "PATH=/bin:/sbin", "HOME=/var/lib/kubelet", "HTTPS_PROXY=http://proxy:3128", "no_proxy=example.org",
      ])
  }

  @Test("given a proxy, then the cluster's ranges join its exceptions")
  func exceptions() throws {
    let plan = try AddressPlan.choose(.init(), previous: nil, fixedServices: nil, routes: [])

    #expect(NodeEnvironment.noProxy(plan) { login[$0] }?.hasPrefix("example.org,172.30.0.0/24,") == true)
    #expect(NodeEnvironment.noProxy(plan) { _ in nil } == nil)
  }

  @Test(
    "given a machine that allows negative OOM scores, then containerd applies them", arguments: [true, false])
  func oomScores(isAllowed: Bool) {
    let configuration = ContainerdConfiguration(
      cniDirectory: "/cni", snapshotter: "overlayfs", canLowerOOMScores: isAllowed)

    #expect(configuration.text.contains("restrict_oom_score_adj = \(!isAllowed)\n"))
  }
}
