import Glibc
import Host
import Testing

@testable import KubeletHost

struct KernelDefaultsTests {
  @Test(arguments: [
    ("4026531836", "0::/tern.service", true),
    ("4026531836", "2:cpu:/\n1:name=systemd:/system.slice/tern-node.service", true),
    ("4026532001", "0::/tern.service", false), ("4026531836", "0::/system.slice/lantern.service", false),
    ("4026531836", "0::/user.slice/session-1.scope", false),
  ])
  func `only the service of a whole machine sets sysctls`(namespace: String, cgroup: String, sets: Bool)
    throws
  {
    let tree = try FileTree(["self/cgroup": cgroup + "\n", "self/ns/net": "", "sys/kernel/panic": "300\n"])
    try #require(symlink("pid:[\(namespace)]", tree.path + "/self/ns/pid") == 0)

    let missing = KernelDefaults(processDirectory: tree.path).apply()

    #expect(try SmallFile.readText(tree.path + "/sys/kernel/panic") == (sets ? "10\n" : "300\n"))
    #expect(missing.count == (sets ? KernelDefaults.values.count - 1 : 0))
  }
}
