internal import Glibc
internal import Host

/// The sysctls that upstream's kubelet sets. Memory is overcommitted, the OOM killer runs in place of a panic, a kernel
/// that has failed reboots after 10 s, and there are enough keys for the keyring of each container.
struct KernelDefaults {
  static let values: KeyValuePairs = [
    "vm/overcommit_memory": 1, "vm/panic_on_oom": 0, "kernel/panic": 10, "kernel/panic_on_oops": 1,
    "kernel/keys/root_maxkeys": 1_000_000, "kernel/keys/root_maxbytes": 25_000_000,
  ]

  /// The kernel gives its first PID namespace this fixed number, `PROC_PID_INIT_INO`.
  private static let firstPIDNamespace = "pid:[4026531836]"
  private static let units = ["tern.service", "tern-node.service", "kubelet.service"]

  /// Where procfs is mounted.
  let processDirectory: String

  /// Sets those that differ, if the kernel is this node's own. Returns the failures.
  func apply() -> [FileError] {
    guard isMachineService else { return [] }
    return Self.values.compactMap { name, value in
      let (path, line) = ("\(processDirectory)/sys/\(name)", "\(value)\n")
      guard (try? SmallFile.readText(path)) != line else { return nil }
      let descriptor = open(path, O_WRONLY | O_TRUNC | O_CLOEXEC)
      defer { if descriptor >= 0 { close(descriptor) } }
      return descriptor >= 0 && write(descriptor, line, line.utf8.count) >= 0
        ? nil : FileError(action: "write \(value) to", path: path, errno: errno)
    }
  }

  /// No namespace confines these sysctls. A kubelet in a container, under `tern up` or in a terminal borrows somebody's
  /// kernel, and must not change it.
  private var isMachineService: Bool {
    var link = [UInt8](repeating: 0, count: 64)
    let length = readlink(processDirectory + "/self/ns/pid", &link, link.count)
    guard link.prefix(max(length, 0)).elementsEqual(Self.firstPIDNamespace.utf8),
      let cgroups = try? SmallFile.readText(processDirectory + "/self/cgroup")
    else { return false }
    return cgroups.split(separator: "\n").contains { line in Self.units.contains { line.hasSuffix("/" + $0) }
    }
  }
}
