/// A command that is printed for pasting into a POSIX shell. Its words reach the program unchanged.
package struct ShellCommand: Hashable, Sendable, CustomStringConvertible {
  /// Already quoted.
  private let words: [String]

  package init(_ words: [String]) { self.words = words.map(Self.quoted) }

  /// Runs one command after the other.
  package init(_ first: ShellCommand, then second: ShellCommand) {
    words = first.words.dropLast() + first.words.suffix(1).map { $0 + ";" } + second.words
  }

  package var description: String { words.joined(separator: " ") }

  /// Returns lines of at most `width` columns, of which all but the last end with a backslash. A line ends between
  /// words if it can. The rest of a word that is longer than a line is not indented, as the shell would split it there.
  /// `label` stands before the command, and is no part of it.
  package func lines(width: Int, indent: String = "", label: String = "") -> [String] {
    let width = max(width, indent.count + label.count + 10)
    var (lines, line, isEmpty) = ([String](), indent + label, true)
    for (index, word) in words.enumerated() {
      // Only the last word needs no room for a backslash after it.
      let room = index == words.count - 1 ? width : width - 2
      if !isEmpty, line.count + 1 + word.count > room {
        lines.append(line + " \\")
        (line, isEmpty) = (indent + "  ", true)
      }
      line += isEmpty ? "" : " "
      isEmpty = false
      var (isQuoted, isEscaped) = (false, false)
      for (offset, character) in word.enumerated() {
        // A list of addresses ends its line after a comma, and not inside a port number.
        let item = line.last == "," ? word.dropFirst(offset).prefix { $0 != "," }.count : 0
        if line.count + word.count - offset > room, line.count + item >= width - 4, !isEscaped {
          // Within single quotes a backslash is text, so they are closed before it and opened again after it.
          lines.append(line + (isQuoted ? "'\\" : "\\"))
          line = isQuoted ? "'" : ""
        }
        line.append(character)
        if character == "'", !isEscaped { isQuoted.toggle() }
        isEscaped = character == "\\" && !isQuoted
      }
    }
    return lines + [line]
  }

  private static func quoted(_ word: String) -> String {
    let isPlain = word.allSatisfy { $0.isLetter || $0.isNumber || "/._-=:,@%+".contains($0) }
    return isPlain && !word.isEmpty ? word : "'" + word.replacing("'", with: "'\\''") + "'"
  }
}
