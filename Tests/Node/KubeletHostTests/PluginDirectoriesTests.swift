import CLinux
import FoundationEssentials
import Glibc
import Host
import Testing

@testable import KubeletHost

struct PluginDirectoriesTests {
  /// Without SELinux, root can set the attribute like any other.
  @Test(.enabled(if: getuid() == 0), arguments: [true, false])
  func theDirectoriesAreLabelledOnlyWithSELinux(hasSELinux: Bool) throws {
    let root = "/tmp/tern-labels-\(UUID().uuidString)"
    defer { try? FileManager.default.removeItem(atPath: root) }
    let paths = ["plugins", "plugins_registry"].map { "\(root)/\($0)" }
    for path in paths { try Directories.create(path) }

    let failures = PluginDirectories(root: root, hasSELinux: hasSELinux).label()

    for path in paths {
      var label = [UInt8](repeating: 0, count: 256)
      _ = getxattr(path, "security.selinux", &label, 256)
      #expect(String(decoding: label, as: UTF8.self).contains(":container_file_t:") == hasSELinux)
    }
    #expect(failures.map(\.path) == (hasSELinux ? [root + "/device-plugins"] : []))
  }
}
