internal import Glibc
internal import Host

/// Tells which cgroups v2 belong to pods. A cgroup's ID is the inode of its directory, and is not used again.
struct PodCgroupIndex {
  private static let maxDepth = 8

  private let root: String?
  private var known: Set<UInt64> = []
  private var pods: Set<UInt64> = []

  init(mountPoint: String = "/sys/fs/cgroup") {
    root = [mountPoint, mountPoint + "/unified"].first { access($0 + "/cgroup.controllers", F_OK) == 0 }
  }

  /// Reads the hierarchy only if the last call lacked one of these.
  mutating func pods(among cgroups: Set<UInt64>) -> Set<UInt64> {
    if let root, !cgroups.isSubset(of: known) { addPods(below: root, isInPods: false, depth: 1) }
    known = cgroups
    pods.formIntersection(cgroups)
    return pods
  }

  private mutating func addPods(below path: String, isInPods: Bool, depth: Int) {
    guard depth <= Self.maxDepth, let entries = try? Directories.entries(in: path) else { return }
    for entry in entries where entry.isDirectory {
      if isInPods { pods.insert(entry.inode) }
      let holdsPods = isInPods || entry.name == "kubepods" || entry.name.hasSuffix("kubepods.slice")
      addPods(below: path + "/" + entry.name, isInPods: holdsPods, depth: depth + 1)
    }
  }
}
