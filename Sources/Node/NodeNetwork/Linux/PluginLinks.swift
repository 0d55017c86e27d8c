internal import Glibc

/// Add-ons install their CNI plugins in /opt/cni/bin, where Debian's containerd does not look. Links let it find them.
struct PluginLinks: Sendable {
  var source = "/opt/cni/bin"
  /// Where the runtime looks.
  var directory: String
  private var failed: Set<String> = []

  init(in directory: String) { self.directory = directory }

  /// Links the plugins that the runtime lacks. Returns what it has done, and each failure only once.
  mutating func update() -> [(isFailure: Bool, message: String)] {
    guard let entries = opendir(source) else { return [] }
    defer { closedir(entries) }
    var results: [(isFailure: Bool, message: String)] = []
    while let entry = readdir(entries) {
      let name = withUnsafeBytes(of: &entry.pointee.d_name) {
        String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self)
      }
      let (target, path) = ("\(source)/\(name)", "\(directory)/\(name)")
      // Installers write to a temporary name with a dot first.
      guard !name.contains("."), access(target, X_OK) == 0, access(path, F_OK) != 0 else { continue }
      if symlink(target, path) == 0 {
        results.append((false, "linked \(path), where the runtime looks, to \(target)"))
      } else if case let cause = String(cString: strerror(errno)), failed.insert(name).inserted {
        results.append((true, "the runtime needs a link from \(path) to \(target), which failed: \(cause)"))
      }
    }
    return results
  }
}
