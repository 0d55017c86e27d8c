internal import Glibc
internal import KubeObject

/// Turns the bytes of a CRI log into what the container wrote.
///
/// A record is `TIME STREAM TAGS TEXT` and a newline. The tag `P` marks a part of a line, whose newline is not the
/// container's. Malformed records are skipped.
///
/// Invariant: it holds no more than the start of one record, so lines may have any length.
struct LogFormatter: Sendable {
  private enum State {
    case header([UInt8])
    case text(isPartial: Bool)
    case skipping
  }

  private static let maxHeaderBytes = 128
  private static let newline = UInt8(ascii: "\n")
  private static let space = UInt8(ascii: " ")

  private let options: LogOptions
  private var state = State.header([])
  private var isAtLineStart = true
  private var remainingBytes: Int

  init(_ options: LogOptions) {
    self.options = options
    remainingBytes = options.limitBytes ?? .max
  }

  /// Whether `limitBytes` has been reached.
  var isFinished: Bool { remainingBytes == 0 }

  /// Forgets a record that the previous file left incomplete.
  mutating func startNewFile() { state = .header([]) }

  mutating func format(_ bytes: [UInt8]) -> [UInt8] {
    var output: [UInt8] = []
    var rest = bytes[...]
    while !rest.isEmpty {
      let end = Self.index(of: Self.newline, in: rest)
      var record = rest[..<(end ?? rest.endIndex)]
      rest = rest.dropFirst(record.count + 1)
      if case .header(let start) = state { readHeader(after: start, &record, into: &output) }
      if case .text(let isPartial) = state {
        output += record
        isAtLineStart = end != nil && !isPartial
        if isAtLineStart { output.append(Self.newline) }
      }
      if end != nil { state = .header([]) }
    }
    output.removeLast(max(0, output.count - remainingBytes))
    remainingBytes -= output.count
    return output
  }

  /// Takes the header's bytes from `record`. `start` has those that came earlier.
  private mutating func readHeader(
    after start: [UInt8], _ record: inout ArraySlice<UInt8>, into output: inout [UInt8]
  ) {
    let header = start + record.prefix(Self.maxHeaderBytes - start.count)
    guard let first = Self.index(of: Self.space, in: header[...]),
      let second = Self.index(of: Self.space, in: header[(first + 1)...]),
      let third = Self.index(of: Self.space, in: header[(second + 1)...])
    else {
      state = header.count < Self.maxHeaderBytes ? .header(header) : .skipping
      return
    }
    record = record.dropFirst(third + 1 - start.count)
    state = .skipping
    let stream = String(decoding: header[(first + 1)..<second], as: UTF8.self)
    guard stream == "stdout" || stream == "stderr", stream == options.stream ?? stream else { return }
    if options.since != nil || options.hasTimestamps {
      let text = String(decoding: header[..<first], as: UTF8.self)
      guard let time = Timestamp(rfc3339: text), time >= options.since ?? time else { return }
      if options.hasTimestamps, isAtLineStart { output += Self.prefix(header[..<first], time) }
    }
    state = .text(isPartial: header[second + 1] == UInt8(ascii: "P"))
  }

  /// Returns the record's time in its own zone, with all nine digits of the fraction, and a space.
  private static func prefix(_ text: ArraySlice<UInt8>, _ time: Timestamp) -> [UInt8] {
    let zone =
      text.last == UInt8(ascii: "Z") || text.last == UInt8(ascii: "z") ? text.suffix(1) : text.suffix(6)
    var bytes = Array(text.prefix("2006-01-02T15:04:05".utf8.count))
    bytes.append(UInt8(ascii: "."))
    bytes += String(1_000_000_000 + time.nanoseconds).utf8.dropFirst()
    bytes += zone
    bytes.append(space)
    return bytes
  }

  private static func index(of byte: UInt8, in bytes: ArraySlice<UInt8>) -> Int? {
    bytes.withUnsafeBytes { buffer in
      guard let base = buffer.baseAddress, let found = memchr(base, Int32(byte), buffer.count) else {
        return nil
      }
      return bytes.startIndex + base.distance(to: found)
    }
  }
}
