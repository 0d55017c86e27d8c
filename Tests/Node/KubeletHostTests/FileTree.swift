import FoundationEssentials
import Host

/// A directory that is removed with this object.
final class FileTree {
  let path = "/tmp/tern-kubelet-\(UUID().uuidString)"

  init(_ files: [String: String]) throws {
    for (name, text) in files {
      try Directories.create(([path[...]] + name.split(separator: "/").dropLast()).joined(separator: "/"))
      try SmallFile.replace("\(path)/\(name)", with: Array(text.utf8))
    }
  }

  deinit { try? FileManager.default.removeItem(atPath: path) }
}
