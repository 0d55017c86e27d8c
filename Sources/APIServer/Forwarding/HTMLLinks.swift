/// Finds the URLs in the attributes of an HTML page, by a subset of the tokenizer of the HTML standard (§13.2.5).
/// It takes linear time, and all other bytes stay as they are.
struct HTMLLinks {
  /// The attributes that hold a URL, by element.
  private static let attributes: [String: Set<String>] = [
    "a": ["href"], "applet": ["codebase"], "area": ["href"], "audio": ["src"], "base": ["href"],
    "blockquote": ["cite"], "body": ["background"], "button": ["formaction"], "command": ["icon"],
    "del": ["cite"],
    "embed": ["src"], "form": ["action"], "frame": ["longdesc", "src"], "head": ["profile"],
    "html": ["manifest"],
    "iframe": ["longdesc", "src"], "img": ["longdesc", "src", "usemap"],
    "input": ["src", "usemap", "formaction"],
    "ins": ["cite"], "link": ["href"], "object": ["classid", "codebase", "data", "usemap"], "q": ["cite"],
    "script": ["src"], "source": ["src"], "video": ["poster", "src"],
  ]
  /// Elements whose content is text, even if it looks like tags.
  private static let rawText: Set<String> = ["script", "style", "textarea", "title", "xmp"]

  private var rest: ArraySlice<UInt8>
  private var links: [Range<Int>] = []

  /// Returns nil if the result would be larger than `limit` bytes.
  static func rewriting(_ page: [UInt8], upTo limit: Int, with rewrite: (String) -> String) -> [UInt8]? {
    var scanner = HTMLLinks(rest: page[...])
    scanner.scan()
    var result: [UInt8] = []
    var copied = 0
    for range in scanner.links {
      let link = String(decoding: page[range], as: UTF8.self)
      let new = rewrite(link)
      // What is added comes from the request's path, and must not be able to end the attribute.
      guard new != link, new.utf8.count(where: isMarkup) <= link.utf8.count(where: isMarkup) else { continue }
      result += page[copied..<range.lowerBound]
      result += new.utf8
      copied = range.upperBound
      if result.count > limit { return nil }
    }
    return result + page[copied...]
  }

  private mutating func scan() {
    while !rest.isEmpty {
      rest = rest.drop { $0 != UInt8(ascii: "<") }.dropFirst()
      if rest.starts(with: "!--".utf8) {
        skip(to: "-->")
      } else if let first = rest.first, (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(first | 0x20) {
        let element = name()
        readAttributes(of: element)
        if Self.rawText.contains(element) { skip(to: "</" + element) }
      }
    }
  }

  private mutating func readAttributes(of element: String) {
    while true {
      rest = rest.drop { Self.isSpace($0) || $0 == UInt8(ascii: "/") }
      guard let next = rest.first, next != UInt8(ascii: ">") else { return }
      let attribute = name()
      rest = rest.drop(while: Self.isSpace)
      guard rest.first == UInt8(ascii: "=") else { continue }
      rest = rest.dropFirst().drop(while: Self.isSpace)
      let value: ArraySlice<UInt8>
      if let quote = rest.first, quote == UInt8(ascii: "\"") || quote == UInt8(ascii: "'") {
        value = rest.dropFirst().prefix { $0 != quote }
        rest = rest.dropFirst(value.count + 2)
      } else {
        value = rest.prefix { !Self.isSpace($0) && $0 != UInt8(ascii: ">") }
        rest = rest.dropFirst(value.count)
      }
      if Self.attributes[element]?.contains(attribute) == true { links.append(value.indices) }
    }
  }

  /// Takes the name of an element or an attribute, and returns it in lower case.
  private mutating func name() -> String {
    let name = rest.prefix { !Self.isSpace($0) && !"/=>".utf8.contains($0) }
    rest = rest.dropFirst(name.count)
    return String(decoding: name.prefix(16), as: UTF8.self).lowercased()
  }

  /// `text` is in lower case, and matches in any.
  private mutating func skip(to text: String) {
    let wanted = Array(text.utf8)
    while !rest.isEmpty,
      !rest.starts(with: wanted, by: { ((0x41...0x5A).contains($0) ? $0 | 0x20 : $0) == $1 })
    {
      rest = rest.dropFirst().drop { $0 != wanted[0] }
    }
  }

  private static func isSpace(_ byte: UInt8) -> Bool { byte == 0x20 || (0x09...0x0D).contains(byte) }

  private static func isMarkup(_ byte: UInt8) -> Bool { isSpace(byte) || "\"'<>".utf8.contains(byte) }
}
