import Glibc
import Host

/// The cgroup of one node in each hierarchy.
///
/// Invariant: a cgroup is recorded in a file before it is created, so that another process can remove it.
struct NodeCgroup {
  let name: String
  let recordFile: String

  /// Returns the cgroups' directories.
  func create() throws(CommandFailure) -> [String] {
    let hierarchies = CgroupHierarchy.mounted
    guard !hierarchies.isEmpty else {
      throw CommandFailure("no cgroups are mounted at \(CgroupHierarchy.root)")
    }
    let directories = hierarchies.map { "\($0.parent)/\(name)" }
    try SystemFile.write(directories.map { $0 + "\n" }.joined(), to: recordFile)
    for (hierarchy, directory) in zip(hierarchies, directories) {
      if hierarchy.isUnified { try Self.delegate(["cpu", "memory", "pids"], in: hierarchy.parent) }
      if mkdir(directory, 0o755) != 0, errno != EEXIST { try check(-1, "create the cgroup \(directory)") }
      guard hierarchy.controllers.split(separator: ",").contains("cpuset") else { continue }
      // With cgroup v1 a new cpuset is empty, and takes no process.
      for file in ["cpuset.cpus", "cpuset.mems"] {
        try SystemFile.write(SystemFile.text("\(hierarchy.parent)/\(file)"), to: "\(directory)/\(file)")
      }
    }
    return directories
  }

  /// Makes controllers of cgroup v2 available to the children of a cgroup.
  static func delegate(_ controllers: [String], in directory: String) throws(CommandFailure) {
    let file = directory + "/cgroup.subtree_control"
    let missing = controllers.filter { !SystemFile.words(file).contains($0) }
    guard !missing.isEmpty else { return }
    // One write enables all or none. A container's root has processes, so it refuses `memory`, but `cpu` alone
    // would make it the root of a threaded subtree, whose children take no processes.
    try SystemFile.write(missing.map { "+" + $0 }.joined(separator: " "), to: file)
  }

  /// Kills the processes in the recorded cgroups and below them, and removes them all.
  func remove() throws(CommandFailure) {
    // A copy of a data directory names the cgroups of the original.
    var left = SystemFile.text(recordFile).split(separator: "\n").map(String.init).filter {
      $0.hasPrefix(CgroupHierarchy.root + "/") && $0.hasSuffix("/" + name)
    }
    for _ in 0..<750 {
      left.removeAll(where: Self.removeTree)
      guard !left.isEmpty else {
        unlink(recordFile)
        return
      }
      guard geteuid() == 0 else { break }
      usleep(20_000)
    }
    throw CommandFailure(
      "cannot remove the cgroup \(left[0]). Run `tern down` as root, once the processes in it have ended.")
  }

  private static func removeTree(_ directory: String) -> Bool {
    for child in SystemFile.names(in: directory, onlyDirectories: true) {
      _ = removeTree("\(directory)/\(child)")
    }
    // A process of another PID namespace shows as 0.
    for process in SystemFile.words(directory + "/cgroup.procs").compactMap({ Int32($0) }) where process > 0 {
      kill(process, SIGKILL)
    }
    return rmdir(directory) == 0 || errno == ENOENT
  }
}
