#if DEBUG
  internal import Glibc
  internal import PlantedBugs
#endif

/// `TERN_PLANTED_BUG` names a `PlantedStoreClientBug` for a test of the history checker. Only debug builds read it.
enum PlantedBugSetting {
  static func apply() {
    #if DEBUG
      guard let name = getenv("TERN_PLANTED_BUG").map({ String(cString: $0) }) else { return }
      guard let bug = PlantedStoreClientBug(rawValue: name) else {
        let names = PlantedStoreClientBug.allCases.map(\.rawValue).joined(separator: ", ")
        let message = "TERN_PLANTED_BUG is invalid: give one of \(names)\n"
        _ = write(STDERR_FILENO, message, message.utf8.count)
        exit(64)
      }
      bug.plant()
    #endif
  }
}
