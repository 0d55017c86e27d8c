internal import Glibc

extension OpenFile {
  /// Bounds the descriptors and the stack that one walk takes.
  static let maxDepth = 128

  /// Visits everything below this directory on the same file system, each directory after its contents. Entries
  /// that vanish are skipped, and so is what lies deeper than `maxDepth`.
  func walk(depth: Int = 0, _ visit: (OpenFile, Name, stat) throws(PodEnvironmentError) -> Void)
    throws(PodEnvironmentError)
  {
    let device = try status().st_dev
    try forEachEntry { name throws(PodEnvironmentError) in
      guard let status = status(of: name) else { return }
      if status.type == S_IFDIR {
        guard status.st_dev == device else { return }
        if depth < Self.maxDepth, let directory = try? open(name) {
          try directory.walk(depth: depth + 1, visit)
        }
      }
      try visit(self, name, status)
    }
  }

  /// Copies a pinned file or directory into this one, with modes and owners. Within one file system the copies are
  /// hard links, so it is only for files that nobody changes in place.
  func addCopy(of source: OpenFile, as name: Name, depth: Int = 0) throws(PodEnvironmentError) {
    defer { withExtendedLifetime(source) {} }
    let status = try source.status()
    if status.type == S_IFDIR {
      guard depth < Self.maxDepth else { throw .system("copy", source.path, code: ENAMETOOLONG) }
      let copy = try makeDirectory(name, mode: status.permissions, group: status.st_gid)
      try source.forEachEntry { entry throws(PodEnvironmentError) in
        try copy.addCopy(of: try source.open(entry, flags: Self.pinOnly), as: entry, depth: depth + 1)
      }
    } else if status.type == S_IFREG,
      linkat(AT_FDCWD, source.pinnedPath, descriptor, name, AT_SYMLINK_FOLLOW) != 0
    {
      let copy = try open(name, flags: O_WRONLY | O_CREAT | O_EXCL)
      try copy.write(try OpenFile(path: source.pinnedPath, flags: O_RDONLY).read(upTo: status.st_size))
      try copy.set(mode: status.permissions, user: status.st_uid, group: status.st_gid)
    }
  }

  /// Removes an entry and all below it. A mount is detached, and nothing on it is touched.
  func removeTree(_ name: String, mounter: any Mounter) throws(PodEnvironmentError) {
    guard try !removeIfEmpty(name, mounter: mounter) else { return }
    let top = try open(name)
    // Each pass leaves what it moved to the top for the next one.
    var moved = 0
    while true {
      let before = moved
      try top.removeContents(depth: 0, top: top, moved: &moved, mounter: mounter)
      if try removeIfEmpty(name, mounter: mounter) { return }
      guard moved > before else { throw .system("remove", top.path, code: ENOTEMPTY) }
    }
  }

  private func removeContents(depth: Int, top: OpenFile, moved: inout Int, mounter: any Mounter)
    throws(PodEnvironmentError)
  {
    try forEachEntry { name throws(PodEnvironmentError) in
      guard try !removeIfEmpty(name, mounter: mounter) else { return }
      guard depth >= Self.maxDepth else {
        try open(name).removeContents(depth: depth + 1, top: top, moved: &moved, mounter: mounter)
        _ = try removeIfEmpty(name, mounter: mounter)
        return
      }
      moved += 1
      guard renameat(descriptor, name, top.descriptor, ".deep-\(UInt64.random(in: 0 ... .max))") == 0 else {
        throw .system("remove", top.path)
      }
    }
  }

  /// Returns false for a directory that has contents, which is then known not to be a mount point: the kernel
  /// reports EBUSY before ENOTEMPTY. Unlike a comparison of devices, that also finds bind mounts.
  private func removeIfEmpty(_ name: Name, mounter: any Mounter) throws(PodEnvironmentError) -> Bool {
    while true {
      if unlinkat(descriptor, name, 0) == 0 { return true }
      if errno == EISDIR, unlinkat(descriptor, name, AT_REMOVEDIR) == 0 { return true }
      let code = errno
      if code == ENOENT { return true }
      if code == ENOTEMPTY || code == EEXIST { return false }
      guard code == EBUSY, try mounter.unmount(name, in: self) else {
        throw .system("remove", path(of: name), code: code)
      }
    }
  }
}
