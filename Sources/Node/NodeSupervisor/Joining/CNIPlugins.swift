internal import Glibc

/// The CNI plugins that the pod network needs. Packages put them where the runtime's default does not look.
enum CNIPlugins {
  struct Link: Equatable {
    var path: String
    var target: String
  }

  static let names = ["bridge", "host-local", "loopback", "portmap"]
  static let directories = ["/opt/cni/bin", "/usr/lib/cni", "/usr/libexec/cni"]

  static func isExecutable(_ path: String) -> Bool { access(path, X_OK) == 0 }

  /// Those that are neither in the usual directories nor in the runtime's.
  static func missing(searched: [String], exists: (String) -> Bool = isExecutable) -> [String] {
    names.filter { name in !(searched + directories).contains { exists("\($0)/\(name)") } }
  }

  /// A runtime attaches pods to the first network of its directory, by the files' names. Returns that file if it
  /// is another than the network agent's.
  static func precedingNetwork(among files: [String]) -> String? {
    files.filter { file in
      file < "10-tern.conflist" && [".conf", ".conflist", ".json"].contains(where: file.hasSuffix)
    }
    .min()
  }

  /// The links with which a runtime finds the plugins that are installed outside the directories that it searches.
  static func links(searched: [String], exists: (String) -> Bool = isExecutable) -> [Link] {
    guard let first = searched.first else { return [] }
    return names.filter { name in !searched.contains { exists("\($0)/\(name)") } }.compactMap { name in
      directories.map { "\($0)/\(name)" }.first(where: exists).map {
        Link(path: "\(first)/\(name)", target: $0)
      }
    }
  }
}
