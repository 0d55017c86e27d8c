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
}
