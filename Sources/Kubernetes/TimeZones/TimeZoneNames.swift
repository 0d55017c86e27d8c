internal import KubeObject

/// The time zones that a CronJob may name. They are compiled in, so that every API server accepts the same ones,
/// with or without a time zone database on its machine.
package enum TimeZoneNames {
  static let all = timeZoneTable.split(separator: "\n").map(String.init)
  private static let known = Set(all.map { ExactText($0) })

  /// Returns what is wrong with the name, or nil.
  package static func problem(_ name: String) -> String? {
    if known.contains(ExactText(name)) { return nil }
    if name.isEmpty { return "timeZone must be nil or non-empty string" }
    if name.lowercased() == "local" {
      return "timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones"
    }
    return "unknown time zone \(shortened(name))"
  }
}
