/// A `cluster.conf`, or a part of one, as TOML values: to be taken apart or merged, and then printed.
///
/// It checks only the syntax. Keys keep the order in which they were read or set, and comments are lost.
package struct ConfigurationTable: Equatable, Sendable, ExpressibleByDictionaryLiteral {
  package enum Value: Equatable, Sendable {
    case string(String)
    case integer(Int)
    case boolean(Bool)
    case array([Value])
    case table(ConfigurationTable)
  }

  package private(set) var keys: [String] = []
  private var values: [String: Value] = [:]
  /// False for a section that only its subsections imply, as `[tls.peer]` implies `tls`.
  private var isDeclared = true

  package init(dictionaryLiteral entries: (String, Value)...) {
    for (key, value) in entries { self[key] = value }
  }

  /// `file` only names the text in errors.
  package init(parsing text: String, file: String? = nil) throws(ConfigurationError) {
    do {
      let document = try Document(parsing: text)
      try self.init(document.root, at: "", document.lines)
    } catch {
      throw ConfigurationError(file: file, issues: [error.issue])
    }
  }

  private init(_ table: [String: Document.Value], at prefix: String, _ lines: LineIndex)
    throws(ConfigurationIssueError)
  {
    let byLine = table.sorted {
      (lines[prefix + $0.key] ?? 0, $0.key) < (lines[prefix + $1.key] ?? 0, $1.key)
    }
    for (key, value) in byLine { self[key] = try Self.convert(value, at: prefix + key, lines) }
  }

  private static func convert(_ value: Document.Value, at path: String, _ lines: LineIndex)
    throws(ConfigurationIssueError) -> Value
  {
    switch value {
    case .string(let text): return .string(text)
    case .integer(let number): return .integer(number)
    case .boolean(let flag): return .boolean(flag)
    case .array(let elements):
      var array: [Value] = []
      for element in elements { array.append(try convert(element, at: "\(path)[\(array.count)]", lines)) }
      return .array(array)
    case .table(let values):
      var table = try ConfigurationTable(values, at: path + ".", lines)
      table.isDeclared = lines[path] != nil
      return .table(table)
    case .other(let type):
      throw ConfigurationIssueError(
        issue: ConfigurationIssue(
          kind: .notTOML, line: lines[path], problem: "no key takes a value of the type \(type)",
          remedy: "Write a whole number, or put the value in quotes."))
    }
  }

  package subscript(key: String) -> Value? {
    get { values[key] }
    set {
      if newValue == nil { keys.removeAll { $0 == key } } else if values[key] == nil { keys.append(key) }
      values[key] = newValue
    }
  }

  /// The order of keys has no meaning.
  package static func == (a: Self, b: Self) -> Bool { a.values == b.values && a.isDeclared == b.isDeclared }

  /// The keys and sections of `other` replace ours. A subsection alone, such as `[tls.peer]`, keeps the rest of
  /// our section.
  package mutating func overlay(_ other: ConfigurationTable) {
    for key in other.keys {
      if case .table(let theirs)? = other[key], !theirs.isDeclared, case .table(var ours)? = self[key] {
        ours.overlay(theirs)
        self[key] = .table(ours)
      } else {
        self[key] = other[key]
      }
    }
  }

  package var text: String { lines(under: []).map { $0 + "\n" }.joined() }

  /// In TOML a key belongs to the section above it, so all plain keys precede the first section.
  private func lines(under path: [String]) -> [String] {
    var (plain, sections) = ([String](), [String]())
    for (key, value) in entries {
      switch value {
      case .table(let table):
        if table.isDeclared { sections.append("[\((path + [key]).joined(separator: "."))]") }
        sections += table.lines(under: path + [key])
      case .array(let elements): plain += ["\(key) = ["] + elements.map { "  \(Self.inline($0))," } + ["]"]
      default: plain.append("\(key) = \(Self.inline(value))")
      }
    }
    return plain + sections
  }

  /// With the keys as they are printed.
  private var entries: [(key: String, value: Value)] {
    keys.compactMap { key in
      let isBare = !key.isEmpty && key.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") }
      return values[key].map { (isBare ? key : Self.quoted(key), $0) }
    }
  }

  private static func inline(_ value: Value) -> String {
    switch value {
    case .string(let text): quoted(text)
    case .integer(let number): "\(number)"
    case .boolean(let flag): "\(flag)"
    case .array(let elements): "[" + elements.map(inline).joined(separator: ", ") + "]"
    case .table(let table):
      "{ " + table.entries.map { "\($0.key) = \(inline($0.value))" }.joined(separator: ", ") + " }"
    }
  }

  private static func quoted(_ text: String) -> String {
    var result = "\""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"", "\\": result += "\\\(scalar)"
      case "\0"..<" ", "\u{7F}":
        result += "\\u00" + String(scalar.value >> 4, radix: 16) + String(scalar.value & 15, radix: 16)
      default: result.unicodeScalars.append(scalar)
      }
    }
    return result + "\""
  }
}
