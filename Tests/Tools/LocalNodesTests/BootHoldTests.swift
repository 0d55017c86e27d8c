import Glibc
import Host
import Testing

@testable import LocalNodes

struct BootHoldTests {
  @Test func `a node waits for as long as the hold exists`() throws {
    let directory = "/tmp/tern-hold-\(UInt64.random(in: .min ... .max))"
    let node = NodeHost(dataDirectory: directory).node(1)
    try Directories.create(node.kubernetesDirectory)
    defer { for path in [node.kubernetesDirectory, node.directory, directory] { rmdir(path) } }

    let waitsMeanwhile = withExtendedLifetime(BootHold(node)) {
      BootHold.exists(at: node.kubernetesDirectory)
    }

    #expect(waitsMeanwhile)
    #expect(!BootHold.exists(at: node.kubernetesDirectory))
  }
}
