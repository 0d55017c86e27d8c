import Glibc
import Host

/// Where the programs that nodes need are looked for.
package enum ProgramDirectories {
  /// The `PATH`, the system's directories and, for an executable in a checkout, what scripts/setup unpacks.
  package static var all: [String] {
    let path = getenv("PATH").map { String(cString: $0).split(separator: ":").map(String.init) } ?? []
    var directories = path.filter { $0.hasPrefix("/") }
    directories += ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"]
    let executable = Directories.absolute("/proc/self/exe").split(separator: "/")
    if let build = executable.lastIndex(of: ".build") {
      directories.append("/" + (executable[..<build] + [".build-tools/usr/bin"]).joined(separator: "/"))
    }
    var seen: Set<String> = []
    return directories.filter { seen.insert($0).inserted }
  }

  package static func path(of program: String) -> String? {
    all.lazy.map { "\($0)/\(program)" }.first { access($0, X_OK) == 0 }
  }
}
