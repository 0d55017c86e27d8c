import Glibc
package import Host
package import StoreConfiguration

/// Whose cluster `up` starts under sudo. The masters alone need no root, so they are the user's, who can then run
/// the other commands without sudo. Real nodes need root, so a cluster with Kubernetes is root's.
extension DataOwnership {
  /// For `tern-masters up`. It stays root if root has the data, or if the configuration needs root.
  package static func leaveMastersToSudoUser(_ cluster: ClusterSelection) throws(CommandFailure) {
    guard let user = SudoUser.current else { return }
    let configuration = try cluster.load()
    let ownership = DataOwnership(cluster, configuration)
    // Data that exists decides by its owner, when the servers start.
    guard !ownership.hasFiles else { return }
    guard let obstacle = ownership.obstacle(for: user, cluster, configuration) else {
      return try user.become()
    }
    StandardError.print("running as root, since user \(user.name) cannot use \(obstacle)")
  }

  /// For `tern up`: gives the sudo user's masters to root, and runs `start`. If that fails before it has added
  /// Kubernetes, the user gets them back.
  package static func takingOverMasters(_ cluster: ClusterSelection, start: () throws -> Void) throws {
    guard let user = SudoUser.current else { return try start() }
    let configuration = try cluster.load()
    let ownership = DataOwnership(cluster, configuration)
    guard ownership.soleUser == user.id, configuration.kubernetes != nil else { return try start() }
    let place = ownership.place
    var hasKubernetes: Bool { access(place + "/kubernetes/admin.conf", F_OK) == 0 }
    guard !hasKubernetes else { throw ownership.refusal(user.id) }
    try ownership.checkAreStopped()

    // A member's directory may be a link to another disk.
    let paths =
      ownership.directories.map(Directories.absolute)
      + ["dashboard", "tern.up", "up.log"].map { "\(place)/\($0)" }
    do {
      for path in paths { try changeOwner(of: path, from: user.id, to: 0, group: 0) }
      StandardError.print("\(place) passes from user \(user.name) to root, because real nodes need root")
      try start()
    } catch {
      if !hasKubernetes, !ownership.isRunning {
        for path in paths { try changeOwner(of: path, from: 0, to: user.id, group: user.group) }
        StandardError.print("\(place) belongs to user \(user.name) again")
      }
      throw error
    }
  }

  private var isRunning: Bool { directories.contains { DirectoryLock.holder(of: $0) != nil } }

  /// Masters that went on running as the user could no longer write their files.
  private func checkAreStopped() throws(CommandFailure) {
    guard try UpStateFile.read(in: place)?.isForeground == true || isRunning else { return }
    throw CommandFailure(
      "the masters in \(place) are running. Quit their live view, or stop them with "
        + "\(ProgramName.quoting("down")), and run this again.", status: .busy)
  }

  /// The first port or path that the masters need, and that only root can use.
  private func obstacle(
    for user: SudoUser, _ cluster: ClusterSelection, _ configuration: ClusterConfiguration
  ) -> String? {
    let members = configuration.members
    let urls = members.flatMap { $0.listenClientURLs + $0.listenPeerURLs + $0.listenMetricsURLs }
    if let url = urls.first(where: { $0.address.port < 1024 }) { return "port \(url.address.port)" }

    var files = cluster.hasFile ? [cluster.source] : []
    for tls in members.map({ configuration.tls.resolved(for: $0.name) }) {
      files += [tls.client?.keyFile, tls.peer?.keyFile, tls.tools?.keyFile].compactMap { $0 }
    }
    if case .jwt(let jwt) = configuration.auth.token, let key = jwt.privateKeyFile { files.append(key) }
    if let file = files.first(where: { access($0, F_OK) == 0 && !user.canAccess($0, R_OK) }) { return file }

    // `up` creates the certificates if they are missing.
    var written = [place] + directories + files.filter { access($0, F_OK) != 0 }
    if let snapshots = configuration.snapshots { written.append(snapshots.directory) }
    return written.map(Self.nearestExisting).first { !user.canAccess($0, R_OK | W_OK | X_OK) }
  }

  private static func nearestExisting(_ path: String) -> String {
    guard access(path, F_OK) != 0 else { return Directories.absolute(path) }
    guard let slash = path.lastIndex(of: "/") else { return Directories.absolute(".") }
    return slash == path.startIndex ? "/" : nearestExisting(String(path[..<slash]))
  }

  /// Changes only what `former` owns, and follows no link.
  private static func changeOwner(of path: String, from former: uid_t, to user: uid_t, group: gid_t) throws {
    guard let status = try? FileStatus(path, followingLink: false) else { return }
    guard status.owner != former || lchown(path, user, group) == 0 else {
      throw CommandFailure("\(FileError(action: "change the owner of", path: path, errno: errno)).")
    }
    guard status.kind == .directory else { return }
    for name in try Directories.names(in: path) {
      try changeOwner(of: "\(path)/\(name)", from: former, to: user, group: group)
    }
  }
}
