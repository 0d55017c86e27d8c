import Glibc
import Images

/// The programs that real nodes need.
enum NodePrograms {
  private static let packages = [
    ("containerd", "containerd"), ("containerd-shim-runc-v2", "containerd"), ("ctr", "containerd"),
    ("runc", "runc"), ("ip", "iproute2"), ("nft", "nftables"),
  ]

  /// The directory of the standard CNI plugins.
  static var cniDirectory: String? {
    let directories =
      ["/opt/cni/bin", "/usr/libexec/cni"] + ProgramDirectories.all.map { $0 + "/../lib/cni" }
    return directories.first { directory in
      ["bridge", "host-local", "loopback", "portmap"].allSatisfy { access("\(directory)/\($0)", X_OK) == 0 }
    }
  }

  /// Debian's names for those that are not installed.
  static var missingPackages: [String] {
    var missing = Set(packages.filter { ProgramDirectories.path(of: $0.0) == nil }.map(\.1))
    if cniDirectory == nil { missing.insert("containernetworking-plugins") }
    if Busybox.path(in: ProgramDirectories.all) == nil { missing.insert("busybox-static") }
    return missing.sorted()
  }
}
