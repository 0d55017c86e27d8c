package import KubeObject
import Primitives

/// The offsets from UTC that a time zone has had and will have.
///
/// Invariant: the transitions are in strictly increasing order.
package struct TimeZoneRules: Sendable {
  /// An offset in seconds east of UTC, and the Unix time before which it does not change.
  package struct Period: Equatable {
    package let offset: Int64
    package let end: Int64
  }

  package static let utc = TimeZoneRules(firstOffset: 0, transitions: [], recurring: nil)
  static let offsetLimit: Int64 = 26 * 3600

  private let firstOffset: Int64
  private let transitions: [(time: Int64, offset: Int64)]
  /// Applies after the last transition.
  private let recurring: RecurringRule?

  package func period(at time: Int64) -> Period {
    let next = transitions.partitioningIndex { $0.time > time }
    let offset = next == 0 ? firstOffset : transitions[next - 1].offset
    if next < transitions.count { return Period(offset: offset, end: transitions[next].time) }
    return recurring?.period(at: time) ?? Period(offset: offset, end: .max)
  }

  /// Returns the seconds east of UTC at a time.
  package func offset(at time: Timestamp) -> Int64 { period(at: CivilDate.clamped(time.seconds)).offset }

  /// Returns the local time with its offset, such as `2026-03-29T03:00:00+02:00`.
  package func rfc3339(_ time: Timestamp) -> String {
    let minutes = period(at: CivilDate.clamped(time.seconds)).offset / 60
    guard minutes != 0 else { return time.text }
    func padded(_ number: Int64) -> String { number < 10 ? "0\(number)" : "\(number)" }
    let local = time.adding(seconds: minutes * 60).text.dropLast()
    return "\(local)\(minutes < 0 ? "-" : "+")\(padded(abs(minutes) / 60)):\(padded(abs(minutes) % 60))"
  }
}

extension TimeZoneRules {
  /// Parses a TZif file (RFC 8536). Returns nil if it is corrupt.
  init?(tzif bytes: [UInt8]) {
    var reader = TZifReader(rest: bytes[...])
    guard var block = reader.block(timeSize: 4) else { return nil }
    var recurring: RecurringRule?
    // Later versions repeat the data with 64-bit times, and end with the rule for the future.
    if block.version != 0 {
      guard let wide = reader.block(timeSize: 8), let footer = reader.footer() else { return nil }
      block = wide
      recurring = RecurringRule(footer)
      guard recurring != nil || footer.isEmpty else { return nil }
    }
    self.init(firstOffset: block.firstOffset, transitions: block.transitions, recurring: recurring)
  }
}

private struct TZifReader {
  struct Block {
    let version: UInt8
    let firstOffset: Int64
    let transitions: [(time: Int64, offset: Int64)]
  }

  var rest: ArraySlice<UInt8>

  /// Reads a header and its data.
  mutating func block(timeSize: Int) -> Block? {
    guard let header = take(20), header.starts(with: "TZif".utf8), let counts = integers(6, size: 4),
      counts.allSatisfy({ $0 >= 0 })
    else { return nil }
    let (indicators, leapSeconds) = (Int(counts[0] + counts[1]), Int(counts[2]))
    let (timeCount, typeCount, nameBytes) = (Int(counts[3]), Int(counts[4]), Int(counts[5]))
    guard let times = integers(timeCount, size: timeSize), let typeIndexes = take(timeCount),
      let types = integers(typeCount, size: 6),
      take(nameBytes + leapSeconds * (timeSize + 4) + indicators) != nil
    else { return nil }
    // A type is a 32-bit offset and two bytes that only serve to name it.
    let offsets = types.map { $0 >> 16 }
    guard let firstOffset = offsets.first, offsets.allSatisfy({ abs($0) <= TimeZoneRules.offsetLimit }),
      typeIndexes.allSatisfy({ $0 < offsets.count }), zip(times, times.dropFirst()).allSatisfy({ $0 < $1 })
    else { return nil }
    return Block(
      version: header[header.startIndex + 4], firstOffset: firstOffset,
      transitions: zip(times, typeIndexes).map { ($0, offsets[Int($1)]) })
  }

  func footer() -> ArraySlice<UInt8>? {
    let newline = UInt8(ascii: "\n")
    guard rest.first == newline, let end = rest.dropFirst().firstIndex(of: newline) else { return nil }
    return rest[..<end].dropFirst()
  }

  private mutating func take(_ count: Int) -> ArraySlice<UInt8>? {
    guard count <= rest.count else { return nil }
    defer { rest = rest.dropFirst(count) }
    return rest.prefix(count)
  }

  /// Reads signed big-endian integers.
  private mutating func integers(_ count: Int, size: Int) -> [Int64]? {
    guard let bytes = take(count * size) else { return nil }
    return stride(from: bytes.startIndex, to: bytes.endIndex, by: size).map { start in
      bytes[start..<start + size].reduce(bytes[start] < 0x80 ? 0 : -1) { $0 << 8 | Int64($1) }
    }
  }
}
