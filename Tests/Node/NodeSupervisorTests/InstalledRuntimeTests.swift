import Testing

@testable import NodeSupervisor

@Suite struct InstalledRuntimeTests {
  @Test func `containerd 1 shows its sandbox image and its CNI directories`() {
    let info = [
      "config": #"{"sandboxImage": "registry.k8s.io/pause:3.8", "restrictOOMScoreAdj": false}"#,
      "cniconfig": #"{"PluginDirs": ["/usr/lib/cni", ""], "PluginConfDir": "/etc/networks.d"}"#,
    ]

    let runtime = InstalledRuntime(name: "containerd", version: "1.7.24", info: info)

    #expect(runtime.sandboxImage == "registry.k8s.io/pause:3.8" && runtime.lowersOOMScores)
    #expect(runtime.pluginDirectories == ["/usr/lib/cni"] && runtime.networkDirectory == "/etc/networks.d")
  }

  @Test func `a runtime that shows nothing leaves the defaults`() {
    let runtime = InstalledRuntime(name: "other", version: "1", info: ["config": "{", "cniconfig": "[]"])

    #expect(runtime.sandboxImage == nil && runtime.networkDirectory == nil)
    #expect(runtime.pluginDirectories.isEmpty && !runtime.lowersOOMScores)
  }

  @Test func `containerd 2 has its sandbox image among the pinned images of its dump`() {
    let other = "  [plugins.other]\n    sandbox = 'no'\n"
    let table = "  [plugins.'io.containerd.cri.v1.images'.pinned_images]\n    base = 'a'\n"

    #expect(InstalledRuntime.sandboxImage(inDump: other + table + "    sandbox = 'r.io/p:3'\n") == "r.io/p:3")
    #expect(InstalledRuntime.sandboxImage(inDump: table + other) == nil)
  }

  @Test(arguments: [
    (["containerd", "crio"], ["containerd", "crio"], "containerd"),
    (["crio"], ["containerd", "crio"], "crio"),
    ([], ["crio"], "crio"), ([], ["containerd", "crio"], "containerd"), ([], [], "containerd"),
  ])
  func `containerd is preferred to CRI-O`(running: [String], installed: [String], expected: String) {
    let endpoint = InstalledRuntime.defaultEndpoint(
      hasSocket: { endpoint in running.contains { endpoint.hasSuffix("/\($0).sock") } },
      hasProgram: { installed.contains($0) })

    #expect(endpoint.hasSuffix("/\(expected).sock"))
  }

  @Test func `only a network file before Tern's takes its place`() {
    let harmless = [
      "10-crio-bridge.conflist.disabled", "10-tern.conflist", "100-crio-bridge.conf", "87-podman.conflist",
    ]

    #expect(CNIPlugins.precedingNetwork(among: harmless) == nil)
    #expect(
      CNIPlugins.precedingNetwork(among: harmless + ["10-crio-bridge.conflist"]) == "10-crio-bridge.conflist")
  }

  @Test func `plugins are linked to where the runtime looks`() {
    let files: Set = ["/usr/lib/cni/bridge", "/opt/cni/bin/bridge", "/opt/cni/bin/portmap", "/own/loopback"]
    let searched = ["/usr/lib/cni", "/own"]

    let links = CNIPlugins.links(searched: searched) { files.contains($0) }

    #expect(links == [.init(path: "/usr/lib/cni/portmap", target: "/opt/cni/bin/portmap")])
    #expect(CNIPlugins.missing(searched: searched) { files.contains($0) } == ["host-local"])
    #expect(CNIPlugins.links(searched: []) { files.contains($0) } == [])
  }

  @Test(arguments: [
    ("CapBnd:\t000001fffeffffff\n", true), ("CapBnd:\t000001ffffffffff\n", false), ("", false),
  ])
  func `the lack of CAP_SYS_RESOURCE is recognized`(status: String, isLacking: Bool) {
    #expect(NodePreparation.lacksResourceCapability(status) == isLacking)
  }
}
