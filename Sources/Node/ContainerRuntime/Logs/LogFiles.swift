internal import Glibc
internal import Host
internal import KubeObject
internal import KubeTypes
internal import Kubelet

/// The logs of containers on disk: `PODS/NAMESPACE_POD_UID/CONTAINER/ATTEMPT.log`, its rotated files, and a link for
/// log shippers. All methods but `directory` block.
struct LogFiles: Sendable {
  private let podsDirectory: String
  private let linksDirectory: String
  private let maxBytes: Int
  private let maxFiles: Int

  init(_ settings: ContainerRuntime.Settings) {
    podsDirectory = settings.podLogsDirectory
    linksDirectory = settings.containerLogsDirectory
    maxBytes = settings.containerLogMaxBytes
    maxFiles = max(settings.containerLogMaxFiles, 2)
  }

  /// The pod's name is cut if the whole would be too long for a file name.
  func directory(of pod: Pod) -> String {
    let room = max(0, Int(NAME_MAX) - pod.namespace.utf8.count - pod.uid.utf8.count - 2)
    return "\(podsDirectory)/\(pod.namespace)_\(pod.name.prefix(room))_\(pod.uid)"
  }

  func link(_ container: ContainerRecord, of pod: PodRecord) throws(RuntimeFailure) {
    try Files.createDirectories(linksDirectory)
    guard let path = linkPath(of: container, in: pod) else { return }
    guard symlink(container.logPath, path) == 0 || errno == EEXIST else {
      throw Files.failure("create", path)
    }
  }

  /// Removes one run's log, with its rotated files and its link.
  func remove(_ container: ContainerRecord, of pod: PodRecord) {
    let path = container.logPath
    guard path.hasPrefix(podsDirectory + "/") else { return }
    for file in [path] + rotatedFiles(of: path) { unlink(file) }
    if let link = linkPath(of: container, in: pod), target(ofLink: link) == path { unlink(link) }
  }

  func remove(podUID: String) throws(RuntimeFailure) {
    for pod in try Files.entries(of: podsDirectory) where pod.isDirectory && pod.name.hasSuffix("_" + podUID)
    {
      removeLinks { $0.hasPrefix(pod.path + "/") }
      for container in try Files.entries(of: pod.path) {
        guard container.isDirectory else {
          unlink(container.path)
          continue
        }
        for file in try Files.entries(of: container.path) { unlink(file.path) }
        try Files.removeDirectory(container.path)
      }
      try Files.removeDirectory(pod.path)
    }
  }

  func podUIDs() throws(RuntimeFailure) -> [String] {
    try Files.entries(of: podsDirectory).filter(\.isDirectory).compactMap { entry in
      let parts = entry.name.split(separator: "_")
      return parts.count == 3 ? String(parts[2]) : nil
    }
  }

  /// What the logs of all runs of the container take.
  func usage(besideLog path: String) -> ResourceUsage.Disk {
    let files = Files.readableEntries(of: Self.parent(of: path)).compactMap { Files.status($0.path) }
    return ResourceUsage.Disk(bytes: files.map(\.bytesOnDisk).reduce(0, +), inodes: files.count)
  }

  // MARK: Rotation

  enum Rotation: Equatable {
    case notNeeded
    /// The runtime still writes to the file under its new name.
    case moved(to: String)
    /// The runtime writes to a file that has lost its name.
    case missing
  }

  /// Moves a log that is too large aside, and removes the oldest files. The runtime must then reopen the log.
  func rotate(_ path: String, at time: Timestamp) throws(RuntimeFailure) -> Rotation {
    guard let status = Files.status(path) else { return .missing }
    let digits = time.text.filter(\.isNumber)
    let target = "\(path).\(digits.prefix(8))-\(digits.suffix(6))"
    guard status.size >= maxBytes, !Files.exists(target) else { return .notNeeded }
    for old in rotatedFiles(of: path).dropLast(maxFiles - 2) { unlink(old) }
    guard rename(path, target) == 0 else { throw Files.failure("rename", path) }
    return .moved(to: target)
  }

  /// Moves the log back, unless the runtime has opened a new one after all.
  func undoRotation(_ path: String, movedTo target: String) {
    if !Files.exists(path) { rename(target, path) }
  }

  /// Oldest first.
  private func rotatedFiles(of path: String) -> [String] {
    Files.readableEntries(of: Self.parent(of: path)).map(\.path).filter { $0.hasPrefix(path + ".") }
  }

  /// Long names are cut, so several instances can have the same path.
  private func linkPath(of container: ContainerRecord, in pod: PodRecord) -> String? {
    let name = "\(pod.name)_\(pod.namespace)_\(container.instance.name)-\(container.id)"
    return Files.isPathComponent(name) ? "\(linksDirectory)/\(name.prefix(Int(NAME_MAX) - 4)).log" : nil
  }

  private func target(ofLink path: String) -> String {
    var buffer = [UInt8](repeating: 0, count: Int(PATH_MAX))
    let count = readlink(path, &buffer, buffer.count)
    return String(decoding: buffer.prefix(max(count, 0)), as: UTF8.self)
  }

  private func removeLinks(where matches: (_ target: String) -> Bool) {
    for entry in Files.readableEntries(of: linksDirectory) where matches(target(ofLink: entry.path)) {
      unlink(entry.path)
    }
  }

  private static func parent(of path: String) -> String {
    String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)])
  }
}
