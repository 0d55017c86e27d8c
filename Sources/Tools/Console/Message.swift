import Glibc
import Host
import Primitives

/// Prints sentences for a reader. A terminal gets them broken between words. In a pipe each line stays one line, for
/// `grep` and for logs.
package enum Message {
  package static func print(_ text: String) { StandardOutput.print(fitted(text, to: STDOUT_FILENO)) }

  package static func printError(_ text: String) { StandardError.print(fitted(text, to: STDERR_FILENO)) }

  /// An indented line only loses indentation, because it is there to be pasted. A command in backticks stays on one line.
  package static func wrapped(_ text: String, width: Int = 80) -> String {
    let joiner = "\u{A0}"
    return text.split(separator: "\n", omittingEmptySubsequences: false).flatMap { line -> [String] in
      guard line.count > width else { return [String(line)] }
      guard !line.hasPrefix(" ") else {
        let text = line.drop { $0 == " " }
        return [String(line.suffix(max(width, text.count + 2)))]
      }
      // A flag stays with its value.
      let line = line.uppercased().hasPrefix("USAGE: ") ? line.replacing(" <", with: joiner + "<") : line
      let parts = line.split(separator: "`", omittingEmptySubsequences: false).enumerated()
      let joined = parts.map { index, part in
        index % 2 == 1 && part.count + 4 <= width ? String(part).replacing(" ", with: joiner) : String(part)
      }
      return WordWrap.lines(joined.joined(separator: "`"), width: width).map {
        $0.replacing(joiner, with: " ")
      }
    }.joined(separator: "\n")
  }

  private static func fitted(_ text: String, to descriptor: Int32) -> String {
    Terminal.width(of: descriptor).map { wrapped(text, width: $0) } ?? text
  }
}
