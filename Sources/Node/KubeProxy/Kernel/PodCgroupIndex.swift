internal import Glibc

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
    guard depth <= Self.maxDepth, let directory = opendir(path) else { return }
    defer { closedir(directory) }
    while let entry = readdir(directory) {
      guard entry.pointee.d_type == DT_DIR else { continue }
      let name = withUnsafeBytes(of: &entry.pointee.d_name) {
        String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self)
      }
      guard !name.hasPrefix(".") else { continue }
      if isInPods { pods.insert(UInt64(entry.pointee.d_ino)) }
      let holdsPods = isInPods || name == "kubepods" || name.hasSuffix("kubepods.slice")
      addPods(below: path + "/" + name, isInPods: holdsPods, depth: depth + 1)
    }
  }
}
