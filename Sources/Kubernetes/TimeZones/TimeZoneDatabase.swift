internal import Host
internal import KubeObject

/// The TZif files of the time zones, as a value. A file is parsed when its zone is asked for.
package struct TimeZoneDatabase: Sendable {
  /// The largest file of the IANA database has 4 KB.
  private static let fileSizeLimit = 64 << 10
  private static let namesOfUTC: Set = ["UTC", "Etc/UTC"]

  private let files: [String: [UInt8]]

  /// Without files it knows only UTC.
  package init(files: [String: [UInt8]] = [:]) { self.files = files }

  /// Reads the zones that a CronJob may name. A zone whose file is missing or unreadable is left out.
  package static func read(from directory: String = "/usr/share/zoneinfo") -> TimeZoneDatabase {
    var files: [String: [UInt8]] = [:]
    for name in TimeZoneNames.all {
      files[name] = try? SmallFile.read("\(directory)/\(name)", limit: fileSizeLimit)
    }
    return TimeZoneDatabase(files: files)
  }

  package func rules(of name: String) throws(TimeZoneError) -> TimeZoneRules {
    if Self.namesOfUTC.contains(name) { return .utc }
    guard let file = files[name] else {
      let unknown = "unknown time zone \(shortened(name))"
      if TimeZoneNames.problem(name) != nil { throw TimeZoneError(unknown) }
      throw TimeZoneError(
        "\(unknown): install or update the tzdata package where the controller manager runs, and restart it")
    }
    guard let rules = TimeZoneRules(tzif: file) else {
      throw TimeZoneError(
        "the file of time zone \(name) is corrupt: reinstall the tzdata package where the controller manager "
          + "runs, and restart it")
    }
    return rules
  }
}
