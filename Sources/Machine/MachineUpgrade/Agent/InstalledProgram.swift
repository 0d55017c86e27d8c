internal import Host
internal import Programs

/// The file that this process was started from, which a package upgrade replaces.
struct InstalledProgram {
  /// Not /proc/self/exe, which stays the old file when a link is pointed at a new release.
  private let program = Program(CommandLine.arguments.first ?? "tern")
  private var known: (file: FileStamp, version: String)?

  /// Returns nil if the program does not run. It is run only when the file has changed.
  mutating func version() async -> String? {
    guard let path = program.path, let file = FileStamp(path: path) else { return nil }
    if let known, known.file == file { return known.version }
    let output = try? await program.run(["--version"], timeout: .seconds(30))
    known = output?.split(separator: "\n").first.map { (file, String($0.prefix(100))) }
    return known?.version
  }
}
