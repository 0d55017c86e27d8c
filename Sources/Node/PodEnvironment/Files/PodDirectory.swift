internal import Glibc
internal import Host

/// One pod's files on the node. All methods block.
///
///     volumes/kubernetes.io~KIND/VOLUME        the volumes that the kubelet makes or has mounted
///     ready/VOLUME                             "BOOT_ID ro|rw PATH", once the volume is complete
///     volume-subpaths/VOLUME/CONTAINER/INDEX   the bind mount of a subPath
///     subpath-copies/disk|memory/VOLUME/...    in its place, for a projected volume: a copy
///     containers/CONTAINER/ATTEMPT             a termination log
///     etc-hosts
///
/// No container can reach these directories, only the inside of a volume.
struct PodDirectory: Sendable {
  private static let maxTerminationMessageBytes = 4096

  let parent: String
  let uid: String
  let mounter: any Mounter
  let disks: DiskRecords

  init(root: String, uid: String, mounter: any Mounter) throws(PodEnvironmentError) {
    parent = root + "/pods"
    disks = DiskRecords(root: root)
    self.uid = try uid.checkedAsFileName()
    self.mounter = mounter
  }

  var path: String { "\(parent)/\(uid)" }

  static func uids(root: String) throws(PodEnvironmentError) -> [String] {
    let pods: OpenFile
    do { pods = try OpenFile(path: root + "/pods") } catch {
      guard error.code == ENOENT else { throw error }
      return []
    }
    return try pods.names().filter { pods.status(of: $0)?.type == S_IFDIR }
  }

  @discardableResult
  func makeDirectory(_ relative: String) throws(PodEnvironmentError) -> OpenFile {
    try OpenFile.makeDirectories("\(path)/\(relative)", mode: 0o750)
  }

  // MARK: Removal

  /// Removes all that leads to the volumes, so that they can be unmounted.
  func removeSubPaths() throws(PodEnvironmentError) {
    try remove(["ready", "volume-subpaths", "subpath-copies"])
  }

  /// What the kubelet has made itself must not wait for a driver, since an eviction needs the space.
  func removeOwnVolumes() throws(PodEnvironmentError) {
    try removeSubPaths()
    guard stat(path: path + "/volumes") != nil else { return }
    let volumes = try OpenFile(path: path + "/volumes")
    for kind in ["empty-dir", "configmap", "secret", "downward-api", "projected"] {
      try volumes.removeTree("kubernetes.io~" + kind, mounter: mounter)
    }
  }

  /// Termination logs stay, because the pod's status is still read from them.
  func removeVolumes() throws(PodEnvironmentError) {
    try removeSubPaths()
    try remove(["volumes", "volumeDevices"])
  }

  private func remove(_ names: [String]) throws(PodEnvironmentError) {
    guard stat(path: path) != nil else { return }
    let directory = try OpenFile(path: path)
    for name in names { try directory.removeTree(name, mounter: mounter) }
  }

  func remove() throws(PodEnvironmentError) {
    guard stat(path: path) != nil else { return }
    try removeVolumes()
    try OpenFile(path: parent).removeTree(uid, mounter: mounter)
  }

  // MARK: Hosts file and termination logs

  /// Running containers have this very file mounted, so it is changed in place, and only if it differs.
  func writeHostsFile(_ bytes: [UInt8]) throws(PodEnvironmentError) -> String {
    let file = try makeDirectory(".").open("etc-hosts", flags: O_RDWR | O_CREAT)
    if try file.read(upTo: bytes.count + 1) != bytes {
      try file.write(bytes)
      guard ftruncate(file.descriptor, bytes.count) == 0 else { throw .system("write", file.path) }
    }
    try file.set(mode: 0o644)
    return path + "/etc-hosts"
  }

  /// Also removes the logs of attempts that no status reports any more.
  func createTerminationLog(container: String, attempt: Int) throws(PodEnvironmentError) -> String {
    let directory = try makeDirectory("containers/\(try container.checkedAsFileName())")
    for name in try directory.names() {
      if let old = Int(name), old < attempt - 2 { unlinkat(directory.descriptor, name, 0) }
    }
    let file = try directory.open("\(attempt)", flags: O_WRONLY | O_CREAT | O_TRUNC)
    try file.set(mode: 0o666)
    return file.path
  }

  func terminationMessage(container: String, attempt: Int) throws(PodEnvironmentError) -> String {
    let log = "\(path)/containers/\(try container.checkedAsFileName())/\(attempt)"
    let file = try OpenFile(path: log, flags: O_RDONLY | O_NOFOLLOW | O_NONBLOCK)
    let limit = Self.maxTerminationMessageBytes
    let tail = try file.read(upTo: limit, from: max(0, try file.status().st_size - limit))
    return String(decoding: tail, as: UTF8.self)
  }

  /// Reads one of the node's own configuration files.
  static func nodeFile(_ path: String) throws(PodEnvironmentError) -> String {
    do { return String(decoding: try SmallFile.read(path, limit: 10 << 20), as: UTF8.self) } catch {
      throw PodEnvironmentError(error.description)
    }
  }
}
