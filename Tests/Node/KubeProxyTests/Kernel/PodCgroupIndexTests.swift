import Foundation
import Testing

@testable import KubeProxy

@Suite final class PodCgroupIndexTests {
  private let root = NSTemporaryDirectory() + "tern-cgroups-" + UUID().uuidString

  deinit { try? FileManager.default.removeItem(atPath: root) }

  /// Returns its ID.
  private func createCgroup(_ name: String) throws -> UInt64 {
    let path = "\(root)/\(name)"
    try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
    try Data().write(to: URL(filePath: path + "/cgroup.controllers"))
    var status = stat()
    try #require(stat(path, &status) == 0)
    return UInt64(status.st_ino)
  }

  @Test func `only the cgroups below those of the kubelet's drivers belong to pods`() throws {
    let pods = try ["kubepods/pod1/container", "node/node-kubepods.slice/pod2.slice"].map(createCgroup)
    let others = try ["", "kubepods", "system.slice/ssh.service"].map(createCgroup)
    var index = PodCgroupIndex(mountPoint: root)

    let found = index.pods(among: Set(pods + others))

    #expect(found == Set(pods))
  }
}
