/// Reads and writes RFC 3339 times.
package enum RFC3339 {
  /// Returns the time since 1970. It takes any offset and any fraction, of which nine digits count.
  package static func parse(_ text: String) -> (seconds: Int64, nanoseconds: Int)? {
    var text = text
    return text.withUTF8 { parse(bytes: $0) }
  }

  private static func parse(bytes: UnsafeBufferPointer<UInt8>) -> (seconds: Int64, nanoseconds: Int)? {
    var reader = Reader(bytes: bytes)
    guard let year = reader.digits(4), reader.take("-"), let month = reader.digits(2), reader.take("-"),
      let day = reader.digits(2), reader.take("T") || reader.take("t"), let hour = reader.digits(2),
      reader.take(":"), let minute = reader.digits(2), reader.take(":"), let second = reader.digits(2),
      (1...12).contains(month), day >= 1, day <= Self.days(in: month, of: year), hour <= 23, minute <= 59,
      second <= 59
    else { return nil }
    var nanoseconds = 0
    if reader.take(".") || reader.take(",") {
      guard let fraction = reader.fraction() else { return nil }
      nanoseconds = fraction
    }
    guard let offset = reader.offset(), reader.isAtEnd else { return nil }
    let clock = Int64(hour * 3600 + minute * 60 + second)
    let date = CivilDate(year: year, month: month, day: day)
    return (date.daysSinceEpoch * 86_400 + clock - Int64(offset), nanoseconds)
  }

  /// Writes a time since 1970 in UTC, as `2026-01-02T03:04:05Z`, or with `milliseconds` as `2026-01-02T03:04:05.006Z`.
  package static func text(seconds: Int64, milliseconds: Int? = nil) -> String {
    let day = CivilDate.day(of: seconds)
    let (date, clock) = (CivilDate(daysSinceEpoch: day), Int(seconds - day * CivilDate.secondsPerDay))
    func padded(_ number: Int) -> Substring { String(100 + number).dropFirst() }
    let fraction = milliseconds.map { ".\(String(1000 + $0).dropFirst())" } ?? ""
    return "\(date.year)-\(padded(date.month))-\(padded(date.day))T"
      + "\(padded(clock / 3600)):\(padded(clock / 60 % 60)):\(padded(clock % 60))\(fraction)Z"
  }

  private static func days(in month: Int, of year: Int) -> Int {
    switch month {
    case 2: year % 4 == 0 && (year % 100 != 0 || year % 400 == 0) ? 29 : 28
    case 4, 6, 9, 11: 30
    default: 31
    }
  }

  private struct Reader {
    let bytes: UnsafeBufferPointer<UInt8>
    var at = 0

    var isAtEnd: Bool { at == bytes.count }

    mutating func take(_ character: Unicode.Scalar) -> Bool {
      guard at < bytes.count, bytes[at] == UInt8(ascii: character) else { return false }
      at += 1
      return true
    }

    mutating func digits(_ count: Int) -> Int? {
      guard at + count <= bytes.count else { return nil }
      var value = 0
      for byte in bytes[at..<at + count] {
        guard (48...57).contains(byte) else { return nil }
        value = value * 10 + Int(byte - 48)
      }
      at += count
      return value
    }

    /// Nanoseconds.
    mutating func fraction() -> Int? {
      var value = 0
      var count = 0
      while at < bytes.count, (48...57).contains(bytes[at]) {
        if count < 9 { value = value * 10 + Int(bytes[at] - 48) }
        count += 1
        at += 1
      }
      guard count > 0 else { return nil }
      for _ in 0..<max(0, 9 - count) { value *= 10 }
      return value
    }

    /// Seconds east of Greenwich.
    mutating func offset() -> Int? {
      if take("Z") || take("z") { return 0 }
      let sign: Int
      if take("+") { sign = 1 } else if take("-") { sign = -1 } else { return nil }
      guard let hours = digits(2), take(":"), let minutes = digits(2), hours <= 24, minutes < 60 else {
        return nil
      }
      return sign * (hours * 3600 + minutes * 60)
    }
  }
}
