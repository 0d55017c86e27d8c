internal import KubeObject

/// The time zones that a CronJob may name. They are compiled in, so that every API server accepts the same ones,
/// with or without a time zone database on its machine.
enum TimeZones {
  private static let names = Set(timeZoneTable.split(separator: "\n").map { ExactText(String($0)) })

  /// Returns what is wrong with the name, or nil.
  static func problem(_ name: String) -> String? {
    if names.contains(ExactText(name)) { return nil }
    if name.isEmpty { return "timeZone must be nil or non-empty string" }
    if name.lowercased() == "local" {
      return "timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones"
    }
    return "unknown time zone \(shortened(name))"
  }
}
