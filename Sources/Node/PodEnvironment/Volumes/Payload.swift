internal import KubeObject

/// The files of a projected volume.
struct Payload: Hashable, Sendable {
  struct File: Hashable, Sendable {
    var bytes: [UInt8]
    var mode: UInt32
    var user: UInt32?
  }

  /// Each path has at least one component, and the first does not start with `..`.
  private(set) var files: [RelativePath: File] = [:]
  /// The pod's `fsGroup`.
  var group: UInt32?

  init(group: UInt32? = nil) { self.group = group }

  /// A later file replaces an earlier one with the same path.
  mutating func add(_ path: String, _ bytes: [UInt8], mode: Int, user: UInt32? = nil)
    throws(PodEnvironmentError)
  {
    let relative = try RelativePath(path)
    guard let first = relative.components.first, !first.utf8.starts(with: "..".utf8) else {
      throw PodEnvironmentError("the path \(goQuoted(path)) must not be empty or start with '..'")
    }
    files[relative] = File(bytes: bytes, mode: UInt32(mode & 0o777), user: user)
  }
}
