/// Breaks text for a terminal, which would do so in the middle of a figure or an address.
package enum WordWrap {
  /// A line ends between words, unless a word is longer than a line.
  package static func lines(_ text: String, width: Int, indent: String = "") -> [String] {
    let room = max(1, width - indent.count)
    var (rest, lines) = (text[...], [String]())
    while rest.count > room {
      let end = rest.prefix(room + 1).lastIndex(of: " ") ?? rest.index(rest.startIndex, offsetBy: room)
      lines.append(indent + rest[..<end])
      rest = rest[end...].drop { $0 == " " }
    }
    return rest.isEmpty ? lines : lines + [indent + rest]
  }
}
