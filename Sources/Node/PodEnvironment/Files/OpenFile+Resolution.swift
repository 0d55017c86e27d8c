internal import Glibc

extension OpenFile {
  /// What to do about a path that does not exist.
  enum Missing {
    case fail
    case createDirectory(mode: mode_t)
    case createFile
  }

  /// Pins the file that the path leads to, which is certain to be inside this directory (CVE-2017-1002101).
  ///
  /// The kernel only ever resolves one name. Symbolic links are read and followed here, and `..` goes back to a
  /// directory that is already open, so no rename can redirect the walk.
  func resolve(_ relative: RelativePath, ifMissing missing: Missing = .fail) throws(PodEnvironmentError)
    -> OpenFile
  {
    let escape = PodEnvironmentError("a symbolic link leads out of the volume")
    var opened = [self]
    var pending = relative.components.reversed().map { (name: $0, isFromLink: false) }
    var links = 0
    while let (name, isFromLink) = pending.popLast() {
      guard name != ".." else {
        opened.removeLast()
        if opened.isEmpty { throw escape }
        continue
      }
      guard opened.count <= Self.maxDepth else { throw .system("open", path, code: ENAMETOOLONG) }
      let parent = opened[opened.count - 1]
      if !isFromLink, parent.status(of: name) == nil {
        try parent.create(name, as: missing, isLast: pending.isEmpty)
      }
      let file = try parent.open(name, flags: Self.pinOnly)
      guard try file.status().type == S_IFLNK else {
        opened.append(file)
        continue
      }
      links += 1
      guard links <= 40 else { throw .system("open", file.path, code: ELOOP) }
      guard let target = file.linkTarget(of: ""), !target.isAbsolutePath else { throw escape }
      pending += target.pathComponents.reversed().map { ($0, true) }
    }
    return opened[opened.count - 1]
  }

  private func create(_ name: String, as missing: Missing, isLast: Bool) throws(PodEnvironmentError) {
    switch missing {
    case .fail: break
    case .createDirectory(let mode): try makeDirectory(name, mode: mode)
    case .createFile where isLast: _ = try open(name, flags: O_WRONLY | O_CREAT | O_EXCL)
    case .createFile: try makeDirectory(name, mode: 0o755)
    }
  }

  /// Reads a regular file inside this directory.
  func contents(of relative: RelativePath, limit: Int) throws(PodEnvironmentError) -> [UInt8] {
    let pinned = try resolve(relative)
    defer { withExtendedLifetime(pinned) {} }
    let status = try pinned.status()
    guard status.type == S_IFREG else { throw PodEnvironmentError("\(relative) is not a regular file") }
    guard status.st_size <= limit else {
      throw PodEnvironmentError("\(relative) is larger than \(limit) bytes")
    }
    return try OpenFile(path: pinned.pinnedPath, flags: O_RDONLY).read(upTo: limit)
  }
}
