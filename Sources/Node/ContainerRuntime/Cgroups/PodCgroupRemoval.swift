/// Removes the cgroups of all pods, for `tern reset`.
package enum PodCgroupRemoval {
  /// Kills the processes that are left in them. It blocks.
  package static func run(mountPoint: String) throws {
    // Those of the cgroupfs driver, and of the systemd driver.
    for root in ["/kubepods", "/kubepods.slice"] { try CgroupTree(mountPoint: mountPoint).remove(root) }
  }
}
