import Host

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// What members log from now on, to be kept for whoever wants to know why a gap was long.
struct MemberLogs {
  private let directory: String
  /// With the bytes that each file had before.
  private let files: [(name: String, path: String, before: Int)]

  init(of target: some TargetCluster, into directory: String) throws {
    do {
      try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
    } catch {
      throw CommandFailure("cannot create directory \(directory) for --save-logs: \(error)")
    }
    self.directory = directory
    files = target.members.map { member in
      let path = target.logFile(of: member.name)
      return ("\(target.title)-\(member.name).log", path, Self.contents(path)?.count ?? 0)
    }
  }

  /// Returns what could not be saved, a sentence each.
  func save() -> [String] {
    files.compactMap { file in
      guard let log = Self.contents(file.path) else {
        return "cannot save \(file.path): the log is missing or unreadable"
      }
      // A shorter one is a new one.
      let fresh = log.count >= file.before ? log.dropFirst(file.before) : log[...]
      do {
        try fresh.write(to: URL(fileURLWithPath: "\(directory)/\(file.name)"))
        return nil
      } catch {
        return "cannot write \(directory)/\(file.name): \(error)"
      }
    }
  }

  private static func contents(_ path: String) -> Data? {
    try? Data(contentsOf: URL(fileURLWithPath: path))
  }
}
