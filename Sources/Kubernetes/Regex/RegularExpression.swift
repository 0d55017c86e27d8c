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
  private let atoms: Int
  private let readsAhead: Bool

  /// Throws Go's error for a text that is not a regular expression.
  /// - isLatin1: each byte of a text is a character.
  package init(_ text: String, limit: Limit = .expression, isLatin1: Bool = false) throws(RegexError) {
    let pattern = try RE2Pattern(text, maxLength: limit.maxLength)
    func compile(memory: Int) -> OpaquePointer {
      isLatin1
        ? tern_re2_new_latin1(pattern.bytes, pattern.bytes.count, Int64(memory))
        : tern_re2_new(pattern.bytes, pattern.bytes.count, Int64(memory))
    }
    var memory = Self.usualMemory
    var compiled = compile(memory: memory)
    while tern_re2_get_status(compiled) == tern_re2_too_large, memory < limit.rawValue {
      tern_re2_free(compiled)
      memory = min(memory * 4, limit.rawValue)
      compiled = compile(memory: memory)
    }
    if let error = RegexError(of: compiled, pattern: text) {
      tern_re2_free(compiled)
      throw error
    }
    self.compiled = compiled
    mayMatchInsideCharacter = pattern.hasNonBoundary && !isLatin1
    (atoms, readsAhead) = (pattern.size.atoms, pattern.size.readsAhead)
  }

  /// Parses a pattern without building its program, which can take a thousand times as long.
  package static func syntaxError(in text: String) -> RegexError? {
    do {
      let pattern = try RE2Pattern(text, maxLength: Limit.expression.maxLength, isForSyntax: true)
      // RE2 cannot be told to stop after parsing, but it does if it ends with a group that is still open.
      let bytes = (pattern.isBalanced ? Array("(?:".utf8) : []) + pattern.bytes
      let parsed: OpaquePointer = tern_re2_new(bytes, bytes.count, 4096)
      defer { tern_re2_free(parsed) }
      if pattern.isBalanced, tern_re2_get_status(parsed) == tern_re2_missing_parenthesis { return nil }
      return RegexError(of: parsed, pattern: text)
    } catch {
      return error
    }
  }

  /// About how long a pattern takes to compile, in steps of 40 ns.
  package static func compileWork(_ text: String) -> Int {
    let pattern = try? RE2Pattern(text, maxLength: Limit.expression.maxLength)
    return 10 * text.utf8.count + (pattern?.size.compileWork ?? 0)
  }

  /// The steps of one search. Few searches follow all states at each byte, so this is an eighth of the worst case.
  package func searchWork(bytes: Int) -> Int { bytes * atoms / 32 }

  deinit { tern_re2_free(compiled) }

  /// Whether the text, or a part of it, matches.
  package func matches(_ text: String) -> Bool {
    var text = text
    return text.withUTF8 { matches(bytes: $0) }
  }

  func matches(bytes: UnsafeBufferPointer<UInt8>) -> Bool {
    if mayMatchInsideCharacter { return match(in: bytes, from: 0) != nil }
    return tern_re2_matches(compiled, bytes.baseAddress, bytes.count)
  }

  /// The leftmost match.
  package func find(in text: String) -> String? { findAll(in: text, limit: 1).first }

  /// Successive matches that don't overlap. As in Go, an empty match right after another match is left out.
  package func findAll(in text: String, limit: Int = .max) -> [String] {
    findAll(in: text, limit: limit) { _ in true }
  }

  /// Each search may read again what the last one read beyond its match. `mayContinue` gets the steps for that.
  package func findAll(in text: String, limit: Int, mayContinue: (_ work: Int) -> Bool) -> [String] {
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
        let ahead = min(bytes.count - range.upperBound, readsAhead ? .max : atoms)
        guard found.count < limit, mayContinue(5 + searchWork(bytes: ahead)) else { break }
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
