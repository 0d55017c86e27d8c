internal import KubeObject

/// The users of `--token-auth-file`, whose lines have the form `token,user,uid,"group1,group2"`.
package struct StaticTokens: Sendable {
  /// Never quotes the file, because any part of a malformed line may be a token.
  package struct FileError: Error, Sendable, CustomStringConvertible {
    package let line: Int
    let problem: String

    package var description: String { "line \(line): \(problem)" }
  }

  private var users: [ExactText: UserInfo] = [:]
  /// Lines that are ignored, or that probably do not mean what their author intended.
  package private(set) var warnings: [FileError] = []

  package init() {}

  package init(csv: String) throws(FileError) {
    var reader = CSVReader(csv)
    while let (line, fields) = try reader.nextRecord() {
      // Spreadsheets write empty rows as commas.
      guard !fields.allSatisfy({ $0.allSatisfy(\.isWhitespace) }) else { continue }
      if let reason = Self.reasonToSkip(fields) {
        warnings.append(FileError(line: line, problem: reason + ", so it is ignored"))
        continue
      }
      guard fields.count >= 3 else {
        throw FileError(
          line: line,
          problem: "expected at least 3 comma-separated columns (token, user name, user uid), "
            + "found \(fields.count)")
      }
      if let problem = oddity(in: fields) { warnings.append(FileError(line: line, problem: problem)) }
      guard !fields[0].isEmpty else { continue }
      let groups = fields.count > 3 ? fields[3].split(separator: ",").map(String.init) : []
      let user = UserInfo(name: fields[1], uid: fields[2], groups: groups)
      guard (users[ExactText(fields[0])] ?? user) == user else {
        throw FileError(
          line: line,
          problem: "an earlier line has the same token with another user or other groups; remove one")
      }
      add(fields[0], for: user)
    }
  }

  package mutating func add(_ token: String, for user: UserInfo) { users[ExactText(token)] = user }

  func user(of token: String) -> UserInfo? { users[ExactText(token)] }

  /// For kube-apiserver these lines hold tokens: the word "token", and one that was meant to be revoked.
  private static func reasonToSkip(_ fields: [String]) -> String? {
    if fields[0].drop(while: \.isWhitespace).hasPrefix("#") { return "the line starts with #" }
    let isHeader =
      fields.count >= 3 && fields[0].lowercased() == "token" && fields[2].lowercased().hasSuffix("id")
    return isHeader ? "the line is a header row" : nil
  }

  private func oddity(in fields: [String]) -> String? {
    if fields[0].isEmpty { return "the token is empty, so the line is ignored" }
    if fields.dropFirst(4).contains(where: { !$0.isEmpty }) {
      return "columns after the fourth are ignored; put several groups in quotes, as in \"dev,ops\""
    }
    let names = fields.prefix(4).flatMap { $0.split(separator: ",") }
    if names.contains(where: { $0.first?.isWhitespace == true || $0.last?.isWhitespace == true }) {
      return "spaces next to a comma are part of the token, name or group"
    }
    return nil
  }
}

/// Reads RFC 4180 with the strictness of Go's `encoding/csv`: a quote may only enclose a whole field.
private struct CSVReader {
  private var rest: ArraySlice<UInt8>
  private var line = 1

  private static let quote = UInt8(ascii: "\"")
  private static let comma = UInt8(ascii: ",")
  private static let newline = UInt8(ascii: "\n")
  private static let carriageReturn = UInt8(ascii: "\r")

  init(_ text: String) {
    let bytes = Array(text.utf8).replacing([Self.carriageReturn, Self.newline], with: [Self.newline])
    rest = bytes.map { $0 == Self.carriageReturn ? Self.newline : $0 }[...]
  }

  mutating func nextRecord() throws(StaticTokens.FileError) -> (line: Int, fields: [String])? {
    guard !rest.isEmpty else { return nil }
    var fields: [String] = []
    repeat {
      fields.append(String(decoding: rest.first == Self.quote ? try quoted() : try unquoted(), as: UTF8.self))
    } while rest.popFirst() == Self.comma
    defer { line += 1 }
    return (line, fields)
  }

  private mutating func unquoted() throws(StaticTokens.FileError) -> [UInt8] {
    let field = rest.prefix { $0 != Self.comma && $0 != Self.newline }
    guard !field.contains(Self.quote) else {
      throw failure("a quote stands inside a field; it must directly follow a comma or start the line")
    }
    rest = rest[field.endIndex...]
    return Array(field)
  }

  /// No token, name or group has a line break, so one inside quotes means that the closing quote is missing.
  private mutating func quoted() throws(StaticTokens.FileError) -> [UInt8] {
    rest.removeFirst()
    var field: [UInt8] = []
    while let byte = rest.popFirst(), byte != Self.newline {
      if byte == Self.quote {
        guard let next = rest.first, next != Self.comma, next != Self.newline else { return field }
        guard next == Self.quote else { throw failure("expected a comma after the closing quote") }
        rest.removeFirst()
      }
      field.append(byte)
    }
    throw failure("a quote is never closed")
  }

  private func failure(_ problem: String) -> StaticTokens.FileError { .init(line: line, problem: problem) }
}
