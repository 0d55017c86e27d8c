internal import Glibc
internal import Host
internal import Primitives

/// Add-ons install their CNI plugins in /opt/cni/bin, where Debian's containerd does not look. Links let it find them.
struct PluginLinks: Sendable {
  var source = "/opt/cni/bin"
  /// Where the runtime looks.
  var directory: String
  private var failed: Set<String> = []

  init(in directory: String) { self.directory = directory }

  /// Links the plugins that the runtime lacks. Returns what it has done, and each failure only once.
  mutating func update() -> [(isFailure: Bool, message: String)] {
    let names: [String]
    do { names = try Directories.names(in: source) } catch {
      return failed.insert(source).inserted
        ? [(true, "\(error), so the runtime gets no links to its plugins")] : []
    }
    var results: [(isFailure: Bool, message: String)] = []
    for name in names {
      let (target, path) = ("\(source)/\(name)", "\(directory)/\(name)")
      // Installers write to a temporary name with a dot first.
      guard !name.contains("."), access(target, X_OK) == 0, access(path, F_OK) != 0 else { continue }
      if symlink(target, path) == 0 {
        results.append((false, "linked \(path), where the runtime looks, to \(target)"))
      } else if case let cause = errnoText(errno), failed.insert(name).inserted {
        results.append((true, "the runtime needs a link from \(path) to \(target), which failed: \(cause)"))
      }
    }
    return results
  }
}
