internal import KubeObject

/// Reduces free text, such as a log, to what is known to be harmless.
///
/// An error can repeat any part of its input in any form, so no pattern finds all secrets. This keeps only the
/// phrases that stand in Tern's source, and a few kinds of values. In `cannot import a.tar: bad hunter2 at 10.0.0.1`,
/// the source has `cannot import`, and the last word is an address. What stays is `cannot import [removed] 10.0.0.1`.
struct Redaction {
  static let mark = "[removed]"
  private static let maxWords = 300
  /// What may surround a word. scripts/generate-message-phrases strips the same.
  private static let punctuation = Set(",.:;()`")
  private static let levels = words("trace debug info notice warning error critical")
  /// Messages that consist of one fixed word.
  private static let verbs = words(
    "starting started stopping stopped serving listening imported pruned add-on")
  private static let units = words("ms s seconds minutes hours days bytes KiB MiB GiB %")
  /// Keys of the log's metadata whose values Tern counts itself.
  private static let counters = words(
    "term index revision pid signal status bytes size limit omitted checkpoint")
  private static let keys = counters.union(words("error cause reason peer leader member node address name"))
  /// Parts of the names of flags whose values are amounts.
  private static let amountNames = words(
    "max min port timeout interval period duration seconds delay size count qps burst v")

  /// The phrases by their first word.
  private let phrases: [Substring: [[Substring]]]

  /// `known` has further phrases or single words that may be shown, such as the masters' names.
  init(known: [String] = []) {
    let all = (phraseTable.split(separator: "\n") + known.map { $0[...] }).map {
      $0.split(separator: " ").map(Self.bare)
    }
    phrases = Dictionary(grouping: all) { $0.first ?? "" }
  }

  func text(_ text: String) -> String {
    text.split(whereSeparator: \.isNewline).map(line).joined(separator: "\n")
  }

  /// Keeps the name of a flag, and its value if that is a boolean or an amount.
  static func argument(_ word: String) -> String {
    // A flag may pass another on, as in `--kubelet-arg=--max-pods=200`.
    let parts = word.split(separator: "=", omittingEmptySubsequences: false)
    let names = parts.prefix {
      $0.hasPrefix("--") && $0.allSatisfy { $0.isLowercase || $0.isNumber || $0 == "-" }
    }
    let value = parts.dropFirst(names.count).joined(separator: "=")
    let isAmount =
      names.last?.split(separator: "-").contains(where: amountNames.contains) == true
      && value.allSatisfy { $0.isNumber || ".smhKMGiB".contains($0) }
    return isAmount || ["", "true", "false"].contains(value) ? word : names.map { $0 + "=" }.joined() + mark
  }

  private func line(_ line: Substring) -> String {
    var words = line.split(separator: " ", maxSplits: Self.maxWords)
    var bare = words.map(Self.bare)
    var position = Self.headerLength(of: words)
    var result = words[..<position].joined(separator: " ")
    var separator = result.isEmpty ? "" : " "
    while position < words.count {
      let length = harmlessLength(of: bare[position...])
      let pair = words[position].split(separator: "=", maxSplits: 1)
      if length > 0 {
        result += separator + words[position..<position + length].joined(separator: " ")
      } else if !result.hasSuffix("="), pair.count == 2, Self.keys.contains(pair[0]) {
        // The value is judged like any other word.
        result += "\(separator)\(pair[0])="
        (words[position], bare[position], separator) = (pair[1], Self.bare(pair[1]), "")
        continue
      } else if !result.hasSuffix(Self.mark) {
        result += separator + Self.mark
      }
      position += max(length, 1)
      separator = " "
    }
    return result
  }

  /// Counts the words of `TIME LEVEL COMPONENT:`, and a verb that follows them.
  private static func headerLength(of words: [Substring]) -> Int {
    guard words.count > 3, Timestamp(rfc3339: String(words[0])) != nil, levels.contains(words[1]),
      words[2].hasSuffix(":")
    else { return 0 }
    return verbs.contains(words[3]) ? 4 : 3
  }

  /// Counts the words at the start that may be shown.
  private func harmlessLength(of words: ArraySlice<Substring>) -> Int {
    guard let word = words.first else { return 0 }
    if let length = phrases[word]?.filter({ words.starts(with: $0) }).map(\.count).max() { return length }
    if word.count <= 6, Double(word) != nil, let unit = words.dropFirst().first, Self.units.contains(unit) {
      return 1 + max(1, harmlessLength(of: words.dropFirst()))
    }
    let pair = word.split(separator: "=", maxSplits: 1)
    let isCounter = pair.count == 2 && Self.counters.contains(pair[0]) && Int(pair[1]) != nil
    return isCounter || Self.isPlace(word) ? 1 : 0
  }

  /// Whether the word is an IP address, a network or a file of source code, perhaps with a port or a line.
  private static func isPlace(_ word: Substring) -> Bool {
    var place = word.hasPrefix("https://") ? word.dropFirst("https://".count) : word
    if IPAddress(place) != nil || CIDR(String(place)) != nil { return true }
    guard let colon = place.lastIndex(of: ":"), UInt16(place[colon...].dropFirst()) != nil else {
      return false
    }
    place = place[..<colon]
    if place.hasSuffix(".swift") { return place.dropLast(6).allSatisfy { $0.isLetter || "/+2".contains($0) } }
    return IPAddress(place.filter { $0 != "[" && $0 != "]" }) != nil
  }

  private static func bare(_ word: Substring) -> Substring {
    var word = word.drop(while: punctuation.contains)
    while word.last.map(punctuation.contains) == true { word.removeLast() }
    return word
  }

  private static func words(_ list: String) -> Set<Substring> { Set(list.split(separator: " ")) }
}
