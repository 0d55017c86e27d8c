import Foundation
import KubeObject
import Testing

@testable import NodeSupervisor

@Suite final class LocalhostRegistriesTests {
  private let directory = NSTemporaryDirectory() + "/tern-registries-" + UUID().uuidString
  private let registries: LocalhostRegistries

  init() throws {
    let machine = try #require(IPAddress("172.30.0.1"))
    registries = LocalhostRegistries(machine: machine, directory: directory) { $0 == 18933 }
  }

  deinit { try? FileManager.default.removeItem(atPath: directory) }

  private func file(of registry: String) throws -> String {
    try String(contentsOfFile: RegistryHosts.path(of: registry, in: directory), encoding: .utf8)
  }

  @Test(arguments: ["localhost:5001", "127.0.0.1:5001"])
  func `the machine becomes a mirror of a registry on localhost`(registry: String) throws {
    try registries.prepare(toPull: registry + "/app:1")

    #expect(try file(of: registry).contains(#"[host."http://172.30.0.1:5001"]"#))
  }

  @Test(arguments: [
    "localhost/app:1", "localhost:5000", "localhost:99999/app", "localhost:05000/app",
    "localhost.test:5000/app",
    "172.30.0.1:5000/app", "nginx:1",
  ])
  func `other images leave no file`(image: String) throws {
    try registries.prepare(toPull: image)

    #expect(RegistryHosts.entries(of: directory).isEmpty)
  }

  @Test func `a registry on the node's own loopback gets no mirror`() throws {
    try registries.prepare(toPull: "127.0.0.1:18933/app:1")

    #expect(RegistryHosts.entries(of: directory).isEmpty)
  }

  @Test func `pulls from many ports remove the oldest file, and never a configured one`() throws {
    try RegistryHosts(mirrors: ["localhost:1=https://mirror.test"]).write(to: directory)

    for port in 1...LocalhostRegistries.capacity + 2 {
      try registries.prepare(toPull: "localhost:\(port)/app")
    }

    let names = RegistryHosts.entries(of: directory)
    #expect(names.count == LocalhostRegistries.capacity + 1 && !names.contains("localhost:2"))
    #expect(try file(of: "localhost:1").contains("https://mirror.test"))
  }

  @Test func `a restarted kubelet removes its mirrors, and keeps the configured ones`() throws {
    try RegistryHosts(mirrors: ["localhost:1=http://172.30.0.1:1"]).write(to: directory)
    for port in 1...3 { try registries.prepare(toPull: "localhost:\(port)/app") }

    let moved = try #require(IPAddress("172.31.0.1"))
    try LocalhostRegistries(machine: moved, directory: directory) { _ in false }
      .prepare(toPull: "localhost:2/app")

    #expect(RegistryHosts.entries(of: directory).sorted() == ["localhost:1", "localhost:2"])
    #expect(try file(of: "localhost:2").contains("http://172.31.0.1:2"))
  }

  @Test func `a runtime that is known to read another directory, or none, is warned of`() {
    func problem(_ name: String, _ version: String, configPath: String) -> String? {
      let info = ["config": #"{"registry": {"configPath": "\#(configPath)"}}"#]
      return LocalhostRegistries.problem(with: InstalledRuntime(name: name, version: version, info: info))
    }

    #expect(problem("containerd", "1.7.0", configPath: "/etc/containerd/certs.d:/etc/docker/certs.d") == nil)
    #expect(problem("containerd", "v2.2.7", configPath: "") == nil)
    #expect(problem("containerd", "v2.2.7", configPath: "/opt/hosts")?.contains("is /opt/hosts") == true)
    #expect(problem("containerd", "1.6.20", configPath: "")?.contains("is not set") == true)
    #expect(problem("cri-o", "1.33.0", configPath: "")?.contains("no effect on cri-o") == true)
  }
}
