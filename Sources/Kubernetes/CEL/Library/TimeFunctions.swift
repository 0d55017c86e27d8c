internal import KubeObject
internal import Primitives
package import TimeZones

/// The functions that return a part of a timestamp or a duration.
enum TimeFunctions {
  typealias Zones = @Sendable () -> TimeZoneDatabase
  private typealias Part = @Sendable (LocalTime) -> Int

  private struct LocalTime {
    /// Since 1970-01-01.
    let day: Int64
    let secondOfDay: Int
    let nanoseconds: Int

    init(_ time: Timestamp, offset: Int64) {
      let seconds = time.seconds + offset
      day = CivilDate.day(of: seconds)
      secondOfDay = Int(seconds - day * 86_400)
      nanoseconds = time.nanoseconds
    }

    var date: CivilDate { CivilDate(daysSinceEpoch: day) }
  }

  static func all(zones: @escaping Zones) -> [Function] {
    func function(_ name: String, _ id: String, unit: Int64? = nil, _ part: @escaping Part) -> Function {
      let implementation: Overload.Implementation = { arguments throws(EvaluationError) in
        if case .duration(let nanoseconds) = arguments[0], let unit { return .int(nanoseconds / unit) }
        guard case .timestamp(let time) = arguments[0] else { throw .noSuchOverload }
        // The file of a named zone is parsed in each call.
        if arguments.count > 1 { try arguments.work.add(200) }
        let offset = arguments.count == 1 ? 0 : try offset(of: arguments.string(1), at: time, zones: zones)
        return .int(Int64(part(LocalTime(time, offset: offset))))
      }
      var signatures: [(String, [CELType])] = [
        ("timestamp_to_\(id)", [.timestamp]), ("timestamp_to_\(id)_with_tz", [.timestamp, .string]),
      ]
      if unit != nil { signatures.append(("duration_to_\(id)", [.duration])) }
      return Function(
        name, signatures.map { Overload($0, isMember: true, $1, .int, implementation: implementation) })
    }
    return [
      function("getFullYear", "year") { $0.date.year },
      function("getMonth", "month") { $0.date.month - 1 },
      function("getDayOfYear", "day_of_year") {
        Int($0.day - CivilDate(year: $0.date.year, month: 1, day: 1).daysSinceEpoch)
      },
      function("getDayOfMonth", "day_of_month") { $0.date.day - 1 },
      function("getDate", "day_of_month_1_based") { $0.date.day },
      function("getDayOfWeek", "day_of_week") { Int(CivilDate.weekday(ofDay: $0.day)) },
      function("getHours", "hours", unit: 3_600_000_000_000) { $0.secondOfDay / 3600 },
      function("getMinutes", "minutes", unit: 60_000_000_000) { $0.secondOfDay / 60 % 60 },
      function("getSeconds", "seconds", unit: 1_000_000_000) { $0.secondOfDay % 60 },
      function("getMilliseconds", "milliseconds", unit: 1_000_000) { $0.nanoseconds / 1_000_000 },
    ]
  }

  /// A zone is a name of the IANA database, or an offset such as `-02:30`.
  private static func offset(of zone: String, at time: Timestamp, zones: Zones) throws(EvaluationError)
    -> Int64
  {
    if zone.isEmpty || zone == "UTC" { return 0 }
    guard let colon = zone.firstIndex(of: ":") else {
      guard let rules = try? zones().rules(of: zone) else { throw .failed("unknown time zone \(zone)") }
      return rules.offset(at: time)
    }
    guard let hours = Int16(zone[..<colon]), let minutes = Int16(zone[colon...].dropFirst()) else {
      throw .failed("invalid time zone offset \(zone)")
    }
    return Int64(hours) * 3600 + Int64(minutes) * (zone.hasPrefix("-") ? -60 : 60)
  }
}

extension Environment {
  /// Lets `getHours('Europe/Paris')` and the like use these zones. Without them only UTC and offsets are known.
  /// The argument is evaluated whenever an expression names a zone, so it can be a lazy global.
  package func withTimeZones(_ zones: @autoclosure @escaping @Sendable () -> TimeZoneDatabase) -> Environment
  {
    replacing(TimeFunctions.all(zones: zones))
  }
}
