internal import Glibc
internal import KubeClient
internal import KubeObject

/// Replaces all files of a volume at once, in the layout that programs watch for:
///
///     ..2026_01_02_03_04_05.678901/token
///     ..data -> ..2026_01_02_03_04_05.678901
///     token -> ..data/token
struct AtomicWriter {
  private static let dataLink = "..data"

  let volume: OpenFile
  let mounter: any Mounter

  /// Files that are already right are not touched. Whatever an interrupted write has left is cleaned up.
  func write(_ payload: Payload) throws(PodEnvironmentError) {
    var current = volume.linkTarget(of: Self.dataLink) ?? ""
    if (try? holds(payload, in: current)) != true {
      current = unusedName()
      do {
        try fill(current, with: payload)
        try publish(current)
      } catch {
        try? volume.removeTree(current, mounter: mounter)
        throw error
      }
    }
    let visible = Set(payload.files.keys.map { $0.components[0] })
    for name in visible.sorted() where symlinkat("\(Self.dataLink)/\(name)", volume.descriptor, name) != 0 {
      guard errno == EEXIST else { throw .system("create", volume.path(of: name)) }
    }
    // Other entries are the mount points of nested volumes.
    for name in try volume.names() where name != current && name != Self.dataLink && !visible.contains(name) {
      guard name.utf8.starts(with: "..".utf8) || volume.linkTarget(of: name) != nil else { continue }
      try volume.removeTree(name, mounter: mounter)
    }
  }

  private func holds(_ payload: Payload, in name: String) throws(PodEnvironmentError) -> Bool {
    let directory = try volume.open(name)
    var count = 0
    try directory.walk { _, _, status in count += status.type == S_IFDIR ? 0 : 1 }
    guard count == payload.files.count else { return false }
    for (path, file) in payload.files {
      guard try directory.contents(of: path, limit: file.bytes.count) == file.bytes else { return false }
    }
    return true
  }

  private func unusedName() -> String {
    let time = Timestamp.now().microText.dropLast().map { $0.isNumber || $0 == "." ? $0 : "_" }
    var name = ".." + String(time)
    while volume.status(of: name) != nil { name += "0" }
    return name
  }

  private func fill(_ name: String, with payload: Payload) throws(PodEnvironmentError) {
    let group = payload.group
    let directoryMode = 0o755 | (group == nil ? 0 : GroupOwnership.bits(isDirectory: true, isReadOnly: true))
    let fileBits = group == nil ? 0 : GroupOwnership.bits(isDirectory: false, isReadOnly: true)
    let top = try volume.makeDirectory(name, mode: directoryMode, group: group)
    for (path, file) in payload.files.sorted(by: { $0.key < $1.key }) {
      var directory = top
      for name in path.components.dropLast() {
        directory = try directory.makeDirectory(name, mode: directoryMode, group: group)
      }
      let output = try directory.open(path.components[path.components.count - 1], flags: O_WRONLY | O_CREAT)
      try output.write(file.bytes)
      try output.set(mode: file.mode | fileBits, user: file.user, group: group)
    }
  }

  private func publish(_ name: String) throws(PodEnvironmentError) {
    let (directory, temporary) = (volume.descriptor, Self.dataLink + "_tmp")
    unlinkat(directory, temporary, 0)
    guard symlinkat(name, directory, temporary) == 0,
      renameat(directory, temporary, directory, Self.dataLink) == 0
    else { throw .system("replace", volume.path(of: Self.dataLink)) }
  }
}
