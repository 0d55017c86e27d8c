/// A cgroup hierarchy that is mounted in the usual place.
struct CgroupHierarchy: Equatable {
  static let root = "/sys/fs/cgroup"

  var mountPoint: String
  /// As in /proc/self/cgroup, such as `cpu,cpuacct` or `name=systemd`. Empty for cgroup v2.
  var controllers: String
  /// The directory in which nodes get their cgroups.
  var parent: String

  /// Whether this is cgroup v2, and the only hierarchy.
  var isUnified: Bool { controllers.isEmpty && mountPoint == Self.root }

  static var mounted: [CgroupHierarchy] {
    all(mounts: SystemFile.text("/proc/self/mountinfo"), memberships: SystemFile.text("/proc/self/cgroup"))
  }

  /// Nodes stay below the cgroup of this process, and so within its limits. With cgroup v2 they cannot: a
  /// cgroup that has processes gives its children no controllers.
  static func all(mounts: String, memberships: String) -> [CgroupHierarchy] {
    // Of mounts in one place, the last is visible.
    let mounts: [Mount] = mounts.split(separator: "\n").reversed().compactMap(Mount.init)
    return memberships.split(separator: "\n").compactMap { line -> CgroupHierarchy? in
      let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
      guard fields.count == 3, let mount = mounts.first(where: { $0.serves(fields[1]) }) else { return nil }
      var hierarchy = CgroupHierarchy(
        mountPoint: mount.path, controllers: String(fields[1]), parent: mount.path)
      let own: [Substring] = fields[2].split(separator: "/")
      if !hierarchy.isUnified, own.starts(with: mount.root), !own.contains("..") {
        for name in own.dropFirst(mount.root.count) { hierarchy.parent += "/" + name }
      }
      return hierarchy
    }
  }

  /// A line of proc_pid_mountinfo(5) for a mount in the usual place.
  private struct Mount {
    var root: [Substring]
    var path: String
    var type: Substring
    var options: [Substring]

    init?(_ line: Substring) {
      let fields: [Substring] = line.split(separator: " ")
      guard fields.count >= 10 else { return nil }
      root = fields[3].split(separator: "/")
      path = String(fields[4])
      type = fields[fields.count - 3]
      options = fields[fields.count - 1].split(separator: ",")
      guard (path + "/").hasPrefix(CgroupHierarchy.root + "/") else { return nil }
    }

    func serves(_ controllers: Substring) -> Bool {
      guard let first = controllers.split(separator: ",").first else { return type == "cgroup2" }
      return type == "cgroup" && options.contains(first)
    }
  }
}
