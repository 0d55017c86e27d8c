import Glibc
package import Host
package import StoreConfiguration

/// Keeps root and another user from taking turns in one cluster's directories. Root could, but the files that it
/// left there would keep the user's servers from starting.
///
/// A cluster is a user's if it has files, and all are that user's. One in which root has files already stays open
/// to root.
package struct DataOwnership {
  private struct Entry {
    var path: String
    var owner: uid_t
    var isDirectory: Bool
  }

  /// The data directory.
  let place: String
  let directories: [String]

  package init(_ cluster: ClusterSelection, _ configuration: ClusterConfiguration) {
    let parent = cluster.dataDirectory(of: configuration)
    place = parent
    // The data directory itself may have other files, such as the user's home has.
    directories =
      configuration.members.map { cluster.dataDirectory(of: $0, in: configuration) } + [
        parent + "/kubernetes"
      ]
  }

  package init(_ cluster: ClusterSelection) throws(CommandFailure) {
    self.init(cluster, try cluster.load())
  }

  package init(directory: String) {
    place = directory
    directories = [directory]
  }

  /// For `up` and `failover`, which start the servers as the user who runs them. Under the owner's own sudo, this
  /// process goes on as the owner.
  package func checkCanStartServers() throws(CommandFailure) {
    guard geteuid() == 0 else { return try checkIsAccessible() }
    guard let owner = soleUser else { return }
    guard let user = SudoUser.current, user.id == owner else { throw refusal(owner) }
    try user.become()
  }

  /// For commands that root also runs on the data of a service's account. Only under the owner's own sudo does this
  /// process go on as the owner.
  package static func leaveOwnersSudo(_ ownership: @autoclosure () throws -> DataOwnership) throws {
    guard let user = SudoUser.current, try ownership().soleUser == user.id else { return }
    try user.become()
  }

  func refusal(_ user: uid_t) -> CommandFailure {
    CommandFailure(
      "\(place) belongs to user \(user), whose cluster would no longer start with files of root there. "
        + "Run the command as that user, without sudo. For what needs root, such as real nodes, choose another "
        + "directory with --data-dir, or stop the cluster and give it to root with `sudo chown -R root \(place)`."
    )
  }

  private func checkIsAccessible() throws(CommandFailure) {
    let barred = (Self.entries(at: place, depth: 0) + entries).first { entry in
      entry.owner == 0 && access(entry.path, entry.isDirectory ? R_OK | W_OK | X_OK : R_OK) != 0
        && entry.path.split(separator: "/").last != "lost+found"
    }
    guard let barred else { return }
    throw CommandFailure(
      "\(barred.path) belongs to root, as after a run with sudo. Use sudo again, choose another directory with "
        + "--data-dir, or stop the cluster and take it over with `sudo chown -R \(geteuid()) \(place)`.")
  }

  var hasFiles: Bool { entries.contains { !$0.isDirectory } }

  /// The user other than root who owns every file, if there is one.
  var soleUser: uid_t? {
    let owners = Set(entries.filter { !$0.isDirectory }.map(\.owner))
    return owners.count == 1 && owners != [0] ? owners.first : nil
  }

  /// A member has its log and its keyspace one level down.
  private var entries: [Entry] { directories.flatMap { Self.entries(at: $0, depth: 2) } }

  private static func entries(at path: String, depth: Int) -> [Entry] {
    guard let status = try? FileStatus(path) else { return [] }
    let entry = Entry(path: path, owner: status.owner, isDirectory: status.kind == .directory)
    guard entry.isDirectory, depth > 0, let names = try? Directories.names(in: path) else { return [entry] }
    return [entry] + names.flatMap { entries(at: "\(path)/\($0)", depth: depth - 1) }
  }
}
