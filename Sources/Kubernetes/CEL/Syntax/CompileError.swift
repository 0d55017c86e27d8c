/// An error at a position in the source.
package struct Issue: Error, Equatable {
  package let message: String
  /// In code points. It is nil for an error of the whole expression.
  package let offset: Int?

  package init(_ message: String, at expression: Expression) { self.init(message, offset: expression.offset) }

  init(_ message: String, offset: Int?) {
    self.message = message
    self.offset = offset
  }

  init(syntax message: String, offset: Int) { self.init("Syntax error: " + message, offset: offset) }

  static func quoted(_ text: String) -> String {
    "'" + text.unicodeScalars.map { $0 == "\n" ? "\\n" : String($0) }.joined() + "'"
  }

  static func mismatch(expected: CELType, found: CELType) -> String {
    "expected type '\(expected.checkerText)' but found '\(found.checkerText)'"
  }
}

/// Why an expression does not compile.
package struct CompileError: Error, CustomStringConvertible {
  package enum Stage: Sendable {
    /// Kubernetes reports these two as "compilation failed".
    case syntax, check
    /// A constant part of the expression fails. Kubernetes reports it as "program instantiation failed".
    case instantiation
  }

  package let stage: Stage
  package let issues: [Issue]
  let source: String

  /// The issues as cel-go prints them: `ERROR: <input>:1:5: message`, the line, and a mark under the position.
  package var description: String {
    if stage == .instantiation { return issues.map(\.message).joined(separator: "\n") }
    let scalars = Array(source.unicodeScalars)
    let sorted = issues.sorted { ($0.offset ?? -1) < ($1.offset ?? -1) }
    return sorted.map { Self.text(of: $0, in: scalars) }.joined(separator: "\n")
  }

  private static func text(of issue: Issue, in source: [Unicode.Scalar]) -> String {
    guard let offset = issue.offset else { return "ERROR: <input>:-1:0: \(issue.message)" }
    let start = source[..<offset].lastIndex(of: "\n").map { $0 + 1 } ?? 0
    let line = source[start...].prefix { $0 != "\n" }
    let number = 1 + source[..<start].count { $0 == "\n" }
    let heading = "ERROR: <input>:\(number):\(offset - start + 1): \(issue.message)"
    guard !source.isEmpty, line.count <= Limits.quotedLine else { return heading }
    let quoted = String(String.UnicodeScalarView(line.map { $0 == "\t" ? " " : $0 }))
    // Characters beyond ASCII are taken to be wide.
    let dots = source[start..<offset].map { $0.isASCII ? "." : "\u{FF0E}" }.joined()
    let mark = offset < line.endIndex && !source[offset].isASCII ? "\u{FF3E}" : "^"
    return "\(heading)\n | \(quoted)\n | \(dots)\(mark)"
  }
}
