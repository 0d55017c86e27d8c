import Glibc
import Testing

/// Code that Base has a function for is not written again. Copying is cheaper than a change to Base, which
/// recompiles nearly everything, so copies gather unless something refuses them.
@Suite struct SharedFunctionsTests {
  private struct Rule {
    var rawForm: String
    var replacement: String
    /// The file that has the function, and those that need more than it gives.
    var allowedIn: Set<String>

  }

  private static let rules = [
    Rule(
      rawForm: "while low < high", replacement: "partitioningIndex(where:)", allowedIn: ["CronSchedule.swift"]
    ),
    Rule(rawForm: " strerror(", replacement: "errnoText", allowedIn: ["ErrnoText.swift"]),
    Rule(rawForm: "\":\") ? \"[", replacement: "HostText", allowedIn: []),
    Rule(rawForm: "\":\")) ? \"[", replacement: "HostText", allowedIn: ["HostText.swift"]),
    Rule(rawForm: ".nanoseconds(Clocks.monotonicNanoseconds())", replacement: "Clocks.uptime", allowedIn: []),
    Rule(
      rawForm: "as? APIStatus)?.message", replacement: "Error.explanation",
      allowedIn: ["Error+Explanation.swift"]),
    Rule(
      rawForm: " opendir(", replacement: "Directories.names(in:)",
      allowedIn: [
        "Directories.swift", "DeletedFiles.swift", "ListeningPorts.swift",
        "ManifestDirectory.swift", "PluginSocket.swift", "ProcessMetrics.swift", "TreeUsage.swift",
      ]),
    Rule(rawForm: "contentsOfDirectory(", replacement: "Directories.names(in:)", allowedIn: []),
    Rule(
      rawForm: " = stat()", replacement: "FileStatus",
      allowedIn: [
        "FileStatus.swift", "ConfinedFile.swift", "DeletedFiles.swift", "DirectoryACL.swift",
        "FileStorage.swift", "OpenFile.swift", "SmallFile.swift", "TreeUsage.swift",
      ]),
  ]

  @Test func `no source has the raw form of a shared function`() throws {
    let files = try Repository.swiftFiles(under: "Sources")

    for rule in Self.rules {
      var users: Set<String> = []
      for file in files {
        // `String.contains` compares characters, which is too slow for all files.
        guard let use = file.code.first(where: { strstr($0.line, rule.rawForm) != nil }) else { continue }
        let name = String(file.path.split(separator: "/").last ?? "")
        users.insert(name)
        #expect(rule.allowedIn.contains(name), "\(file.path):\(use.number): use \(rule.replacement)")
      }
      #expect(rule.allowedIn.subtracting(users) == [], "these no longer need to be allowed \(rule.rawForm)")
    }
  }
}
