internal import CRE2

/// A regular expression in Go's syntax, run by RE2. Matching takes time in proportion to the text, whatever
/// the pattern: both come from outside.
package final class RegularExpression: @unchecked Sendable {
  /// The memory that one expression may take, in bytes.
  ///
  /// RE2's programs read bytes, so each copy of a Unicode class such as `\pL` takes about 16 KiB.
  package enum Limit: Int, Sendable {
    /// For patterns in CEL expressions, which any user may supply.
    case expression = 8_388_608
    /// For patterns in the schemas of CRDs. It admits the largest program that RE2 can build.
    case schema = 402_653_184

    /// Parsing is not bounded by the memory limit, and is quadratic at worst.
    var maxLength: Int { self == .expression ? 1 << 15 : 1 << 19 }
  }

  /// Most patterns get only this much, so that the cache of their automaton stays small.
  private static let usualMemory = 2 << 20

  /// RE2 synchronizes its own caches.
  private let compiled: OpaquePointer
  private let mayMatchInsideCharacter: Bool

  /// Throws Go's error for a text that is not a regular expression.
  package init(_ text: String, limit: Limit = .expression) throws(RegexError) {
    let pattern = try RE2Pattern(text, maxLength: limit.maxLength)
    var memory = Self.usualMemory
    var compiled: OpaquePointer = tern_re2_new(pattern.bytes, pattern.bytes.count, Int64(memory))
    while tern_re2_get_status(compiled) == tern_re2_too_large, memory < limit.rawValue {
      tern_re2_free(compiled)
      memory = min(memory * 4, limit.rawValue)
      compiled = tern_re2_new(pattern.bytes, pattern.bytes.count, Int64(memory))
    }
    if let error = RegexError(of: compiled, pattern: text) {
      tern_re2_free(compiled)
      throw error
    }
    self.compiled = compiled
    mayMatchInsideCharacter = pattern.hasNonBoundary
  }

  /// Parses a pattern without building its program, which can take a thousand times as long.
  package static func syntaxError(in text: String) -> RegexError? {
    do {
      let pattern = try RE2Pattern(text, maxLength: Limit.expression.maxLength)
      let parsed: OpaquePointer = tern_re2_new(pattern.bytes, pattern.bytes.count, 4096)
      defer { tern_re2_free(parsed) }
      return tern_re2_get_status(parsed) == tern_re2_too_large ? nil : RegexError(of: parsed, pattern: text)
    } catch {
      return error
    }
  }

  /// A bound on the size of a pattern's program, for callers that must limit the time they spend compiling.
  package static func compileWork(_ text: String) -> Int {
    var (work, copies, number) = (0, 1, 0)
    var previous: UInt8 = 0
    for byte in text.utf8 {
      work += previous == UInt8(ascii: "\\") && byte | 0x20 == UInt8(ascii: "p") ? 1500 : 8
      if byte == UInt8(ascii: "}") { copies = min(copies * max(number, 1), 1000) }
      if byte == UInt8(ascii: "{") { number = 0 }
      if byte &- 48 < 10 { number = min((previous &- 48 < 10 ? number * 10 : 0) + Int(byte - 48), 1000) }
      previous = byte
    }
    return min(work * copies, 1_000_000)
  }

  deinit { tern_re2_free(compiled) }

  /// Whether the text, or a part of it, matches.
  package func matches(_ text: String) -> Bool {
    var text = text
    return text.withUTF8 { bytes in
      if mayMatchInsideCharacter { return match(in: bytes, from: 0) != nil }
      return tern_re2_matches(compiled, bytes.baseAddress, bytes.count)
    }
  }

  /// The leftmost match.
  package func find(in text: String) -> String? { findAll(in: text, limit: 1).first }

  /// Successive matches that don't overlap. As in Go, an empty match right after another match is left out.
  package func findAll(in text: String, limit: Int = .max) -> [String] {
    var text = text
    return text.withUTF8 { bytes in
      var found: [String] = []
      var position = 0
      var previousEnd = -1
      while found.count < limit, let range = match(in: bytes, from: position) {
        if !range.isEmpty || range.lowerBound != previousEnd {
          found.append(String(decoding: bytes[range], as: UTF8.self))
        }
        previousEnd = range.upperBound
        position = range.upperBound + (range.isEmpty ? 1 : 0)
      }
      return found
    }
  }

  /// Skips the empty matches that RE2 finds between the bytes of one character.
  private func match(in bytes: UnsafeBufferPointer<UInt8>, from position: Int) -> Range<Int>? {
    var (position, start, end) = (position, 0, 0)
    while position <= bytes.count,
      tern_re2_find(compiled, bytes.baseAddress, bytes.count, position, &start, &end)
    {
      if start == bytes.count || !UTF8.isContinuation(bytes[start]) { return start..<end }
      position = start + 1
    }
    return nil
  }
}
