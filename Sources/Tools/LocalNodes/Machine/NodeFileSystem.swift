import CLinux
import Glibc
import Host
import KubeObject
import PKI

/// The mounts of a node. It sees the machine's files, but has its own /etc, /proc, /run, /sys, /opt/cni,
/// /var/lib and /var/log, so that every program's default paths work.
struct NodeFileSystem {
  /// Where the node's directory is in the node. The mounts may hide its path on the machine.
  static let nodeDirectory = "/run/tern/machine"

  private static let plugins = "/opt/cni/bin"
  private static let standardPlugins = "/run/tern/cni/standard"

  let node: LocalNode
  let address: IPAddress
  let canLowerOOMScores: Bool

  func mount() throws(CommandFailure) {
    let hierarchies = CgroupHierarchy.mounted
    let resolver = ResolverConfiguration.ofThisMachine
    let cniDirectory = Directories.absolute(NodePrograms.cniDirectory ?? "/opt/cni/bin")
    // It may be in a directory that the mounts hide.
    let plugins = open(cniDirectory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    defer { close(plugins) }
    let hasAppArmor = access("/sys/kernel/security/apparmor", F_OK) == 0
    // Nothing that is mounted from here on may reach the machine.
    try mount("none", at: "/", flags: UInt(MS_REC | MS_SLAVE))
    try check(chdir(node.directory), "enter \(node.directory)")
    umount2("/sys", Int32(MNT_DETACH))
    try mount("sysfs", at: "/sys", flags: UInt(MS_NOSUID | MS_NODEV | MS_NOEXEC))
    // Without it, containerd and the kubelet conclude that the kernel has no AppArmor.
    if hasAppArmor {
      do {
        try mount("securityfs", at: "/sys/kernel/security", flags: UInt(MS_NOSUID | MS_NODEV | MS_NOEXEC))
      } catch {
        // A user namespace may not mount it. The kubelet then refuses the pods that ask for a profile.
        StandardError.print("warning: this node runs pods without AppArmor: \(error)")
      }
    }
    try mountCgroups(hierarchies)
    try mount("tmpfs", at: "/run", flags: UInt(MS_NOSUID | MS_NODEV), options: "mode=755")
    try bind(".", at: Self.nodeDirectory)
    try bind("/proc/self/fd/\(plugins)", at: Self.standardPlugins)
    try mountOverlay(of: "/etc", at: "/etc", workingIn: "/run/tern/etc")
    try bind("lib", at: "/var/lib")
    try bind("log", at: "/var/log")
    try bind("cni", at: "/etc/cni/net.d")
    try bind("kubernetes", at: LocalNode.kubernetesMountPoint)
    try check(chdir("/"), "enter /")
    try mountPlugins()
    let containerd = ContainerdConfiguration(
      cniDirectory: Self.plugins, snapshotter: snapshotter(), canLowerOOMScores: canLowerOOMScores)
    // `ctr` unpacks imported images for the snapshotter that this names.
    setenv("CONTAINERD_SNAPSHOTTER", containerd.snapshotter, 1)
    try createDirectory("/etc/containerd")
    try createDirectory(LocalNode.kubernetesMountPoint + "/manifests")
    let files = [
      ("containerd/config.toml", containerd.text), ("resolv.conf", resolver), ("hostname", node.name + "\n"),
      ("hosts", "127.0.0.1 localhost\n::1 localhost\n\(address.text) \(node.name)\n"),
      ("machine-id", Hex.encode(SHA256.hash(Array(node.directory.utf8)).prefix(16)) + "\n"),
    ]
    for (name, text) in files {
      // It may be a link to a file of the machine.
      unlink("/etc/" + name)
      try SystemFile.write(text, to: "/etc/" + name)
    }
    // Mount propagation of volumes needs this. The peer groups are new, and the node's alone.
    try mount("none", at: "/", flags: UInt(MS_REC | MS_SHARED))
  }

  /// Add-ons install their CNI plugins in /opt/cni/bin, which gets a layer of the node's over the standard ones. The
  /// machine may lack that directory, so /opt is rebuilt from its other entries.
  private func mountPlugins() throws(CommandFailure) {
    let original = "/run/tern/cni/opt"
    try bind("/opt", at: original, flags: UInt(MS_REC))
    try mount("tmpfs", at: "/opt", options: "mode=755")
    for name in SystemFile.names(in: original) where name != "cni" {
      if FileStatus.kind(of: "\(original)/\(name)") == .directory {
        try bind("\(original)/\(name)", at: "/opt/" + name, flags: UInt(MS_REC))
      } else {
        symlink("\(original)/\(name)", "/opt/" + name)
      }
    }
    do {
      try mountOverlay(of: Self.standardPlugins, at: Self.plugins, workingIn: "/var/lib/cni-plugins")
    } catch {
      // The node's disk cannot hold an overlay. Add-ons install their plugins again at each boot.
      try mountOverlay(of: Self.standardPlugins, at: Self.plugins, workingIn: "/run/tern/cni")
    }
  }

  /// In a new cgroup namespace, a hierarchy is mounted with the node's cgroup as its root.
  private func mountCgroups(_ hierarchies: [CgroupHierarchy]) throws(CommandFailure) {
    let root = CgroupHierarchy.root
    guard !hierarchies.contains(where: \.isUnified) else {
      try mount("cgroup2", at: root)
      // Only a cgroup without processes can give controllers to its children.
      try createDirectory(root + "/init")
      try SystemFile.write("0", to: root + "/init/cgroup.procs")
      return try NodeCgroup.delegate(SystemFile.words(root + "/cgroup.controllers"), in: root)
    }
    try mount("tmpfs", at: root, options: "mode=755")
    for hierarchy in hierarchies {
      try createDirectory(hierarchy.mountPoint)
      try mount(
        hierarchy.controllers.isEmpty ? "cgroup2" : "cgroup", at: hierarchy.mountPoint,
        options: hierarchy.controllers)
      let controllers = hierarchy.controllers.split(separator: ",")
      for controller in controllers where controllers.count > 1 {
        symlink(hierarchy.mountPoint, "\(root)/\(controller)")
      }
    }
  }

  /// Overlays cannot be written on some file systems, such as the overlay of a container.
  private func snapshotter() -> String {
    let directory = "/var/lib/overlay-probe"
    guard (try? mountOverlay(of: "/usr", at: directory + "/merged", workingIn: directory)) != nil else {
      return "native"
    }
    umount2(directory + "/merged", Int32(MNT_DETACH))
    return "overlayfs"
  }

  private func mountOverlay(of lower: String, at path: String, workingIn directory: String)
    throws(CommandFailure)
  {
    for path in [path, directory + "/upper", directory + "/work"] { try createDirectory(path) }
    try mount(
      "overlay", at: path, options: "lowerdir=\(lower),upperdir=\(directory)/upper,workdir=\(directory)/work")
  }

  private func bind(_ source: String, at path: String, flags: UInt = 0) throws(CommandFailure) {
    try createDirectory(source)
    try createDirectory(path)
    try check(
      CLinux.mount(source, path, nil, UInt(MS_BIND) | flags, nil),
      "mount \(source) of \(node.name) at \(path)")
  }

  private func mount(_ type: String, at path: String, flags: UInt = 0, options: String = "")
    throws(CommandFailure)
  {
    try check(CLinux.mount(type, path, type, flags, options), "mount \(type) at \(path)")
  }

  /// Unlike `Directories.create`, it lets other users in, as containers need.
  private func createDirectory(_ path: String) throws(CommandFailure) {
    if let slash = path.lastIndex(of: "/"), slash != path.startIndex {
      try createDirectory(String(path[..<slash]))
    }
    if access(path, F_OK) != 0 { try check(mkdir(path, 0o755), "create \(path)") }
  }
}
