/// What a client wants to read, the best first (RFC 9110, section 12.5.1).
struct AcceptedTypes: Sendable {
  struct Choice: Sendable {
    fileprivate let type: String
    fileprivate let subtype: String
    let parameters: [String: String]

    /// Of `application/json` and the like.
    func takes(_ mediaType: String) -> Bool {
      if type == "*" { return true }
      guard mediaType.utf8.starts(with: type.utf8) else { return false }
      let rest = mediaType.utf8.dropFirst(type.utf8.count)
      guard rest.first == UInt8(ascii: "/") else { return false }
      return subtype == "*" || rest.dropFirst().elementsEqual(subtype.utf8)
    }

    fileprivate var vagueness: Int { type == "*" ? 2 : subtype == "*" ? 1 : 0 }
  }

  let choices: [Choice]

  /// Of a header's value; who sends none takes everything.
  init(_ header: String) {
    let header = header.isEmpty ? "*/*" : header
    var found: [(choice: Choice, quality: Double, place: Int)] = []
    for part in header.split(separator: ",") {
      var words = part.split(separator: ";", omittingEmptySubsequences: false).map(Self.trimmed)[...]
      let names = words.removeFirst().lowercased().split(separator: "/", maxSplits: 1).map(String.init)
      guard names.count == 2 else { continue }
      var parameters: [String: String] = [:]
      var quality = 1.0
      for word in words {
        let pair = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(
          Self.trimmed)
        guard pair.count == 2 else { continue }
        if pair[0] == "q" { quality = Double(pair[1]) ?? 1 } else { parameters[pair[0]] = pair[1] }
      }
      let choice = Choice(type: names[0], subtype: names[1], parameters: parameters)
      found.append((choice, quality, found.count))
    }
    choices =
      found.sorted {
        ($1.quality, $0.choice.vagueness, $0.place) < ($0.quality, $1.choice.vagueness, $1.place)
      }
      .map(\.choice)
  }

  private static func trimmed(_ text: Substring) -> String {
    let isSpace = { (character: Character) in character == " " || character == "\t" }
    var text = text.drop(while: isSpace)
    while let last = text.last, isSpace(last) { text.removeLast() }
    return String(text)
  }
}
